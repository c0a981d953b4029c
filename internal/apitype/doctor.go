package apitype

import (
	"time"
)

// DoctorTimeout limits one run of the checks, which wait for the connection and then for the repositories.
const DoctorTimeout = 2 * time.Minute

// DoctorDiskPath is the route that tests whether the daemon's disk hangs.
const DoctorDiskPath = "/api/v1/doctor/disk"

// CheckState is the result of one check.
type CheckState string

// The results of a check. Only CheckMissing makes a report incomplete.
const (
	CheckOK      CheckState = "ok"
	CheckMissing CheckState = "missing" // the daemon cannot do all that its files ask for
	CheckWarning CheckState = "warning" // it can, but a person should know of a limit or a risk
	CheckUnknown CheckState = "unknown" // the check was not possible
	CheckNote    CheckState = "note"    // irrelevant for now, or on this queue manager
)

// Examination is the answer of /api/v1/doctor.
type Examination struct {
	// User is the user of the daemon's process.
	User     string  `json:"user"`
	Findings []Check `json:"findings"`
}
