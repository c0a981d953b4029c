package setup

import (
	"slices"
	"strings"
	"testing"
)

func TestMake_HoursHaveOneZoneAndStay(t *testing.T) {
	var stored *Rule
	for _, step := range []struct {
		served         []string
		hostZone, want string
	}{
		{[]string{"Mon-Fri  08:00-18:00", "!2999-03-26"}, "Europe/Zurich", "Mon-Fri 08:00-18:00 Europe/Zurich|!2999-03-26 Europe/Zurich"},
		{nil, "UTC", "Mon-Fri 08:00-18:00 Europe/Zurich|!2999-03-26 Europe/Zurich"},
		{[]string{"!Sun 03:00-05:00"}, "UTC", "!Sun 03:00-05:00 Europe/Zurich"},
		{[]string{"Sat,Sun Asia/Tokyo", "Mon"}, "", "Sat,Sun Asia/Tokyo|Mon"},
		{[]string{Always}, "UTC", ""},
		{[]string{"Sun"}, "UTC", "Sun UTC"},
	} {
		o := &Options{Served: step.served, HostZone: step.hostZone, Move: new(true)}
		p, err := Make(instances(0, 0), stored, o)
		if err != nil || o.Check() != nil || strings.Join(p.Rule.Served, "|") != step.want {
			t.Fatalf("%q: got %+v, %v, %v; want %s", step.served, p, err, o.Check(), step.want)
		}
		namesZone := slices.ContainsFunc(p.Notes, func(note string) bool { return strings.Contains(note, "time zone") })
		rules, err := Parse(Encode([]Rule{p.Rule}))
		if err != nil || !rules[0].Equal(&p.Rule) || namesZone != (step.want != "") {
			t.Fatalf("%q is read back as %v, %v, and has the notes %q", step.served, rules, err, p.Notes)
		}
		stored = &rules[0]
	}
}

func TestMake_RefusesHoursWithoutAZone(t *testing.T) {
	if _, err := Make(instances(0, 0), nil, &Options{Served: []string{"Sun"}}); err == nil || !strings.Contains(err.Error(), "Europe/Zurich") {
		t.Errorf("got %v", err)
	}
}

func TestOptions_RefuseWrongHours(t *testing.T) {
	for _, served := range [][]string{{""}, {"Sun", Always}, {"Sun", "!Sat-Sun"}, {"Sun UTC", "Mon Asia/Tokyo"}, {"Sun UTC", "08:00-09:00"}, {`Sun"], observe: true`}} {
		if err := (&Options{Served: served}).Check(); err == nil {
			t.Errorf("%q was accepted", served)
		}
	}
}
