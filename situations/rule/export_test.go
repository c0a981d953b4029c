package rule

// CronZone makes Schedule.zone available to the tests that load rule files.
var CronZone = (*Schedule).zone
