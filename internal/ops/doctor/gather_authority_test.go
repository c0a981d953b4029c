package doctor

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/situationd/situationd/internal/apitype"
	"github.com/situationd/situationd/internal/protection"
	"github.com/situationd/situationd/mqengine/mqsc"
)

// watchOf returns a watch whose queue manager answers with f.Rights, and its count of DISPLAY ENTAUTH.
func watchOf(f *Facts) (w *AuthorityWatch, commands *int) {
	commands = new(int)
	return &AuthorityWatch{Tag: "own", Inquire: func(_ context.Context, cmd *mqsc.Command) ([]map[string]string, error) {
		if cmd.Noun == "CONN" {
			return []map[string]string{{"APPLTAG": "own", "USERID": f.User}}, nil
		}
		*commands++
		for o, rights := range f.Rights {
			if about, _ := rightsInquiry(f.User, o); about.String() == cmd.String() {
				return []map[string]string{{"AUTHLIST": strings.Join(rights, ",")}}, nil
			}
		}
		return nil, nil
	}}, commands
}

func TestAuthorityWatch_UnprotectedUntilTheGrant(t *testing.T) {
	t.Parallel()
	queue := Object{"QUEUE", "Q"}
	for right, o := range map[string]Object{
		"GET": queue, "BROWSE": queue, "PUT": queue, "INQ": queue, "PASSALL": queue, "CHG": queue,
		"DLT": {"NAMELIST", "SITD.**"}, "CRT": {"NAMELIST", "SYSTEM.DEFAULT.NAMELIST"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := facts(t, strings.Replace(lowerByPriority, "}]", "}, {redistribute: true}]", 1), nil)
			f.Rights[o] = slices.DeleteFunc(f.Rights[o], func(r string) bool { return r == right })
			w, _ := watchOf(f)
			mainGap := func() *protection.Gap {
				w.Update(t.Context(), &f.Facts, false)
				f.Unauthorized = w.Gaps()
				return protection.Judge(&f.Facts)[0].MainGap()
			}
			r := &Report{}
			Judge(r, f)
			if slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Check == "protection" && f.State == apitype.CheckOK }) {
				t.Errorf("doctor calls the queue protected without %s", right)
			}
			if gap := mainGap(); gap == nil || !strings.Contains(gap.Text, "lacks "+right) || !strings.Contains(gap.Fix, right) {
				t.Errorf("without %s: %+v", right, gap)
			}
			f.Rights[o] = append(f.Rights[o], right)
			<-time.After(roundInterval)
			if gap := mainGap(); gap != nil {
				t.Errorf("with %s: %+v", right, gap)
			}
		})
	}
}

func TestAuthorityWatch_LimitsItsCommands(t *testing.T) {
	t.Parallel()
	for own, want := range map[string]int{"": 1, "ALL": 1, "NONE": 1, "CONNECT": 2 * roundCommands} {
		synctest.Test(t, func(t *testing.T) {
			f := facts(t, strings.Replace(moveAway, "Q}", "'Q*'}", 1), nil)
			for i := range 200 {
				row := f.Sample.Rows[0]
				row.Queue += strconv.Itoa(i)
				f.Sample.Rows = append(f.Sample.Rows, row)
			}
			f.Rights = map[Object][]string{self: {own}}
			w, commands := watchOf(f)
			for range 4 {
				w.Update(t.Context(), &f.Facts, false)
				<-time.After(roundInterval / 2)
			}
			if *commands != want || len(w.Gaps()) > 0 {
				t.Errorf("%q: %d commands, want %d; gaps %v", own, *commands, want, w.Gaps())
			}
		})
	}
}
