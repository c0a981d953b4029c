package incident

import (
	"slices"
	"strings"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/mqengine/mqsc"
)

const maxQueuesPerCommand = 30

func releaseHold(m *remarked) []string {
	return []string{cmdline.Release(m.on[0].QMgr, m.Name, m.Reason)}
}

func releaseOnSite(m *remarked) []string { return []string{cmdline.ReleaseOnSite(m.Name, m.Reason)} }

func releaseBreaker(m *remarked) []string {
	return []string{cmdline.For(m.on[0].QMgr, "release", "--situation", m.Name)}
}

func undoDrain(m *remarked) []string { return []string{cmdline.For(m.Member, "drain", "--undo")} }

func mqscCommand(verb string) func(*remarked) []string {
	return func(m *remarked) []string { return []string{verb + "(" + mqsc.Quote(m.Name) + ")"} }
}

func quotedCommands(m *remarked) []string { return slices.Compact(slices.Clone(m.details)) }

func moveByHand(m *remarked) (out []string) {
	for _, sameFlags := range m.on.groupBy(func(s *Symptom) string { return "." + strings.Join(s.MoveFlags, " ") }) {
		for batch := range slices.Chunk(sameFlags, maxQueuesPerCommand) {
			words := slices.Concat([]string{"redistribute"}, batch.items(), batch[0].MoveFlags)
			out = append(out, cmdline.For(batch[0].QMgr, words...))
		}
	}
	return out
}

func forecastMove(m *remarked) []string {
	out := moveByHand(m)
	for i := range out {
		out[i] += " --dry-run"
	}
	return out
}

func allowMoving(m *remarked) (out []string) {
	for queues := range slices.Chunk(m.on.items(), maxQueuesPerCommand) {
		out = append(out, cmdline.Own(slices.Concat([]string{"protect"}, queues, []string{"--move"})...))
	}
	return out
}

func stopConnections(m *remarked) (out []string) {
	for _, s := range m.on {
		out = append(out, cmdline.For(s.QMgr, "stop-connection", s.Item))
	}
	return out
}
