package protection

import (
	"cmp"
	"fmt"

	"github.com/situationd/situationd/internal/protection/rating"
	"github.com/situationd/situationd/internal/protection/setup"
	"github.com/situationd/situationd/internal/util/cmdline"
)

// checkReadAhead records a gap for each name under which an AMQP reader takes messages in advance. They have left
// CURDEPTH and MSGAGE, so no rule sees them wait.
func (c *checker) checkReadAhead() {
	base := cmp.Or(c.row.Base, c.Name)
	for _, name := range c.ReadAhead[base] {
		kind := "QALIAS"
		if name == base {
			kind = "QLOCAL"
		}
		fix := fmt.Sprintf("ALTER %s(%s) DEFREADA(NO), then restart the AMQP readers", kind, cmdline.MQSC(name))
		c.addGap(rating.ReadAhead, rating.Limit, fix, "%s", setup.PriceOfReadAhead(c.Name, name))
	}
}
