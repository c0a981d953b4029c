package rest

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestServe_WaitingGetsLeaveRoomForAProducer(t *testing.T) {
	e, err := Listen(t.Context(), "127.0.0.1:0", "")
	if err != nil {
		t.Fatal(err)
	}
	defer e.Start(t.Context(), Options{QueueManager: startManager(t)})()
	var readers sync.WaitGroup
	defer readers.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	statusOf := func(method, query, body string) int {
		r, err := http.NewRequestWithContext(ctx, method, e.URL()+"/ibmmq/rest/v3/messaging/qmgr/QM1/queue/APP.IN/message"+query, strings.NewReader(body))
		if err != nil {
			return 0
		}
		r.Header.Set(headerCSRF, "x")
		r.Header.Set("Content-Type", "text/plain")
		resp, err := client.Do(r)
		if err != nil {
			return 0
		}
		_ = resp.Body.Close()
		return resp.StatusCode
	}
	answers := make(chan int, maxWaitingGets+1)
	for range cap(answers) {
		readers.Go(func() { answers <- statusOf(http.MethodDelete, "?wait=300000", "") })
	}
	if got := <-answers; got != http.StatusServiceUnavailable {
		t.Fatalf("the get beyond the limit has status %d", got)
	}
	if got := statusOf(http.MethodPost, "", "order"); got != http.StatusCreated {
		t.Fatalf("the put has status %d", got)
	}
	if got := <-answers; got != http.StatusOK {
		t.Errorf("the get of that message has status %d", got)
	}
}
