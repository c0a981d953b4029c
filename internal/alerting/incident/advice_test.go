package incident

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/situationd/situationd/internal/alerting/catalog"
)

// openingWords matches the first three words of a step, and a fourth if the third is "the". It matches no placeholder.
var openingWords = regexp.MustCompile(`^[\w']+,? [\w']+,? (the )?[\w']+`)

func stepOpenings() (openings []string) {
	add := func(step string) {
		opening := strings.ToLower(openingWords.FindString(step))
		isCommand := strings.HasPrefix(opening, "run situationd")
		if opening != "" && !isCommand {
			openings = append(openings, opening)
		}
	}
	for _, words := range wordsFor {
		add(words.next)
	}
	for _, words := range faultTable {
		add(words.step)
	}
	for _, words := range remarkTable {
		add(words.next)
	}
	for _, kind := range catalog.Kinds() {
		add(kind.Next)
	}
	return openings
}

// A test that quotes a step breaks when the step is reworded. Worse, a test for its absence then passes for nothing.
// Only golden files and the manual repeat the wording.
func TestAdvice_IsQuotedByNoTest(t *testing.T) {
	t.Parallel()
	openings := stepOpenings()
	isTest := regexp.MustCompile(`_test\.go$|\.txtar$|\.sh$`)
	isCommentOrManual := regexp.MustCompile(`^\s*(//|#|says )`)
	module := os.DirFS("../../..")
	check := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !isTest.MatchString(path) {
			return err
		}
		text, err := fs.ReadFile(module, path)
		for line := range strings.Lines(strings.ToLower(string(text))) {
			for _, opening := range openings {
				if strings.Contains(line, opening) && !isCommentOrManual.MatchString(line) {
					t.Errorf("%s quotes %q; take it from its Reader, Fault, Remark or Kind, or match its command", path, opening)
				}
			}
		}
		return err
	}
	for _, folder := range []string{"internal/alerting/triage", "internal/console", "internal/daemon", "internal/cli", "cmd/situationd"} {
		if err := fs.WalkDir(module, folder, check); err != nil {
			t.Fatal(err)
		}
	}
}
