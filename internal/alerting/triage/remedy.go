package triage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/alerting/catalog"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/situations/sample"
)

// withHost is cmdline.WithHost for a Text.
func withHost(advice Text, qmgr string) Text {
	if note := cmdline.HostNote(advice.String(), qmgr); note != "" {
		return append(advice, Plain(note))
	}
	return advice
}

// memberAdvice prepares the advice of a member's daemon for the views of the whole site.
func memberAdvice(text, qmgr string) string {
	text = clipSentence(text)
	return text + cmdline.HostNote(text, clipName(qmgr))
}

func channelAdvice(env *sample.ChannelAttributes, qmgr string) Text {
	switch {
	case env.STATUS == "STOPPED":
		return Text{Plain("Unless the channel was stopped on purpose, run "), Code("START CHANNEL(" + mqsc.Quote(env.CHANNEL) + ")"), Plain(" on " + qmgr + ".")}
	case env.RQMNAME != "":
		return Text{Plain("Check that "), Name(env.RQMNAME), Plain(" and its listener run. See the "), Link("cluster", "cluster"), Plain(".")}
	}
	return Text{Plain("To see why the channel fails, run "), Code("DISPLAY CHSTATUS(" + mqsc.Quote(env.CHANNEL) + ") ALL"), Plain(" on " + qmgr + ".")}
}

// diagnosisAdvice suggests a command that shows the unknown values of an item.
func (j *Judgement) diagnosisAdvice(it *Item) Text {
	if j.Runner.SampleErr != "" {
		return nextStep(j, catalog.NoAnswer)
	}
	if _, isSlow := j.SlowSamples[it.Key.Situation]; isSlow {
		if j.isDiskSlow() {
			return j.slowDiskStep()
		}
		return Text{Plain("Check the command server of " + it.Key.QMgr + " and the network to it, or raise the rule's max_wait or sample interval.")}
	}
	hasAllValues := len(it.Values) > 0 && !slices.Contains(slices.Collect(maps.Values(it.Values)), nil)
	if it.IsCustom() && hasAllValues { // the formula itself has failed
		return Text{Code(cmdline.For(it.Key.QMgr, "explain", "situation", it.Key.Situation)), Plain(cmdline.OnHostOf(j.QMgr) + " shows the reason.")}
	}
	switch item := it.Key.Item(); item.Group {
	case sample.GroupChannel:
		return Text{Code("DISPLAY CHSTATUS(" + mqsc.Quote(item.Name) + ")"), Plain(" on " + it.Key.QMgr + ".")}
	case sample.GroupQMgr:
		return Text{Code("DISPLAY QMSTATUS ALL"), Plain(" on " + it.Key.QMgr + ".")}
	case sample.GroupQueue:
		if v, inFormula := it.Values["MSGAGE"]; inFormula && v == nil {
			return Text{Plain(it.Key.QMgr + " does not measure ages: "), Code(monitoringCommand(it.Row)), Plain(".")}
		}
		return Text{Code("DISPLAY QSTATUS(" + mqsc.Quote(item.Name) + ")"), Plain(" on " + it.Key.QMgr + ".")}
	case sample.GroupListener:
		return Text{Code("DISPLAY LSSTATUS(" + mqsc.Quote(item.Name) + ")"), Plain(" on " + it.Key.QMgr + ".")}
	case sample.GroupProbe:
		name, _ := sample.SplitProbeItem(item)
		if reason := j.probeFault(name); reason != "" {
			return Text{Plain("Find out why the probe " + name + " fails: "), Name(strings.TrimSuffix(reason, ".")), Plain(".")}
		}
		fallthrough
	case sample.GroupProcess, sample.GroupHost:
		return Text{Plain("Read the log of the daemon of " + it.Key.QMgr + ".")}
	}
	return nil
}

// probeFault returns the reason why a probe has failed or could not run, or "".
func (j *Judgement) probeFault(name string) string {
	if j.Sample == nil || j.Sample.Around == nil {
		return ""
	}
	return j.Sample.Around.Probes[name].Reason
}

// monitoringCommand returns the command that turns MONQ on. A queue with MONQ(OFF) ignores its queue manager's value.
func monitoringCommand(row *sample.Row) string {
	if env, _ := EnvOf(row); env.MONQ == "OFF" {
		return protection.MonitoringFix(row, nil)
	}
	return "ALTER QMGR MONQ(MEDIUM)"
}

// DoctorCommand returns the command that checks this daemon. It names the configuration file, because doctor has no default
// on a host with several daemons, or without init.
func (j *Judgement) DoctorCommand() string {
	return cmdline.Own("doctor", "--config", cmp.Or(j.ConfigFile, "FILE"))
}
