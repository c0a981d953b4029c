package testseed

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestSeed_FollowsTheVariable(t *testing.T) {
	for text, want := range map[string]uint64{"": 1, "42": 42} {
		t.Setenv(variable, text)
		if got := Seed(t); got != want {
			t.Errorf("%s=%q: seed %d, want %d", variable, text, got, want)
		}
	}
}

func TestCheck_DrawsTheSameCasesAgain(t *testing.T) {
	draw := func() (cases []uint64) {
		Check(t, func(t *rapid.T) { cases = append(cases, rapid.Uint64().Draw(t, "n")) })
		return cases
	}
	if first, second := draw(), draw(); len(first) == 0 || !slices.Equal(first, second) {
		t.Errorf("first %v, then %v", first, second)
	}
}
