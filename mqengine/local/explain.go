package local

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/situationd/situationd/mqengine/api"
	"github.com/situationd/situationd/mqengine/internal/wire"
	"github.com/situationd/situationd/mqengine/workload"
)

// Explain reports where a message would go if it were put now, and why. If the name cannot be resolved, the
// error is an *mqi.Error whose detail suggests a fix.
func (c *client) Explain(ctx context.Context, req api.ExplainReq) (*api.Explanation, error) {
	rep, err := c.do(ctx, "EXPLAIN", req.Queue, req)
	if err != nil {
		return nil, err
	}
	res, ok := rep.Result.(*api.Explanation)
	if !ok {
		return nil, noResult("EXPLAIN", req.Queue)
	}
	return res, nil
}

func appendExplain(b []byte, q *api.ExplainReq) []byte {
	b = wire.AppendString(b, q.Queue)
	b = wire.AppendString(b, q.QMgr)
	b = wire.AppendInt(b, int64(q.Bind))
	return wire.AppendBool(wire.AppendBool(b, q.Arriving), q.Moving)
}

func readExplain(r *wire.Reader) api.ExplainReq {
	return api.ExplainReq{Queue: r.String(), QMgr: r.String(), Bind: r.Int32(), Arriving: r.Bool(), Moving: r.Bool()}
}

// appendExplanation encodes the result as JSON, since that format exists anyway for the command's output.
func appendExplanation(b []byte, res *api.Explanation) ([]byte, error) {
	text, err := json.Marshal(res)
	if err != nil {
		return nil, fmt.Errorf("explanation: %w", err)
	}
	return wire.AppendBytes(b, text), nil
}

func readExplanation(r *wire.Reader) (*api.Explanation, error) {
	text := r.Bytes()
	if err := r.Err(); err != nil {
		return nil, err
	}
	res := new(api.Explanation)
	if err := json.Unmarshal(text, res); err != nil {
		return nil, fmt.Errorf("explanation: %w", err)
	}
	for i := range res.Steps {
		res.Steps[i].Step = workload.StepNumbered(res.Steps[i].Number)
	}
	return res, nil
}
