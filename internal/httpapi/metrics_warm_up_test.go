package httpapi

import (
	"reflect"
	"testing"

	"github.com/situationd/situationd/internal/apitype"
)

func TestMetrics_ItemThatWarmsUpIsNotUnknown(t *testing.T) {
	t.Parallel()
	unknowns := func(verdict apitype.Verdict, warmsUp bool) Family {
		for _, f := range itemFamilies(apitype.Status{Items: []apitype.Item{{Verdict: verdict, WarmsUp: warmsUp}}}) {
			if f.Name == "situationd_items_unknown" {
				return f
			}
		}
		return Family{}
	}
	got := unknowns(apitype.VerdictUnknown, true)
	if !reflect.DeepEqual(got, unknowns(apitype.VerdictFalse, false)) || reflect.DeepEqual(got, unknowns(apitype.VerdictUnknown, false)) {
		t.Errorf("got %+v", got)
	}
}
