package setup

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/situationd/situationd/situations/rule"
)

// Always is the value of --served that removes the hours.
const Always = "always"

// parseHours reads the texts of `served`. zone is the one that they name, or "".
func parseHours(texts []string) (entries []rule.Hours, zone string, _ error) {
	if len(texts) > rule.MaxHours {
		return nil, "", fmt.Errorf("there are more than %d entries; join dates with commas", rule.MaxHours)
	}
	for _, text := range texts {
		h, mistake := rule.ParseHours(text)
		if mistake != nil {
			return nil, "", fmt.Errorf("%s; %s. Repeat --served for each entry", mistake.Message, mistake.Help)
		}
		entries = append(entries, h)
	}
	zone, mistake := rule.CheckZones(entries)
	if mistake != nil {
		return nil, "", fmt.Errorf("%s; %s", mistake.Message, mistake.Help)
	}
	return entries, zone, nil
}

// hours returns the calendar of a rule that Check has accepted, and its time zone.
func (r *Rule) hours() (rule.Calendar, string) {
	entries, zone, _ := parseHours(r.Served)
	return rule.NewCalendar(entries, time.UTC), zone
}

// HasHours reports whether the rule has `served`.
func (r *Rule) HasHours() bool { return len(r.Served) > 0 }

// checkHours rejects hours without a time zone, because each member would read them in its own.
func (r *Rule) checkHours() error {
	_, zone, err := parseHours(r.Served)
	if err == nil && r.HasHours() && zone == "" {
		return errors.New(`the hours need a time zone, and this host's time zone is unknown; add one, as in --served 'Mon-Fri 08:00-18:00 Europe/Zurich'`)
	}
	return err
}

// checkServed rejects a value of --served that is wrong, or that does not do what it seems to.
func (o *Options) checkServed() error {
	if slices.Equal(o.Served, []string{Always}) {
		return nil
	}
	entries, _, err := parseHours(o.Served)
	switch hours := rule.NewCalendar(entries, time.UTC); {
	case err != nil:
		return fmt.Errorf("--served: %w", err)
	case hours.IsNever():
		return errors.New("--served: the exclusions leave no time; the last matching entry wins, so state the wider one first")
	}
	return nil
}

// chooseHours returns the value of `served`. New hours without a time zone get that of the stored ones, or else the host's.
func chooseHours(old *Rule, o *Options) (texts []string) {
	switch {
	case len(o.Served) == 0:
		return old.Served
	case slices.Equal(o.Served, []string{Always}):
		return nil
	}
	entries, zone, _ := parseHours(o.Served) // Options.Check has accepted them
	suffix := ""
	if _, oldZone := old.hours(); zone == "" {
		suffix = " " + cmp.Or(oldZone, o.HostZone)
	}
	for i := range entries {
		texts = append(texts, strings.TrimSpace(entries[i].String()+suffix))
	}
	return texts
}

// noteHours states the time zone of the hours, and their price.
func (p *Plan) noteHours(o *Options) {
	hours, zone := p.Rule.hours()
	p.noteIf(p.Rule.HasHours(), "The hours are in the time zone "+zone+" on all members. Outside them, a missing reader is neither handled nor reported.")
	p.noteIf(hours.ExcludesTooEarly(), "Warning: hours that begin with an exclusion cover all other times, so the hours after the exclusion have no effect. State the exclusions last.")
	p.noteIf(hours.MissedMorning() != "", "Warning: the hours leave out "+hours.MissedMorning()+", because a night belongs to the day on which it begins.")
	p.noteIf(hours.DatesHavePassed(o.Now), "Warning: all dates of --served have passed.")
}
