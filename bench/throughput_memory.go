package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// idleFor is the time between the last reader's connection and the reading of the broker's memory.
const idleFor = 2 * time.Second

func (t *throughput) compareMemory(ctx context.Context) error {
	counts := []int{0, 100, 1000}
	var titles []string
	for _, count := range counts {
		titles = append(titles, fmt.Sprintf("%d readers", count))
	}
	printTableHead(t.out, "Resident memory of a new broker with idle readers, each on its own connection", "", titles...)
	for _, c := range t.contenders {
		cells, err := t.measureMemory(ctx, c, counts)
		if err != nil {
			return fmt.Errorf("memory, %s: %w", c, err)
		}
		printTableRow(t.out, c.String(), cells...)
	}
	return nil
}

func (t *throughput) measureMemory(ctx context.Context, c jmsContender, counts []int) (cells []string, err error) {
	s, err := t.newSite("memory-" + c.String())
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.stop()) }()
	b, err := c.start(ctx, s)
	if err != nil {
		return nil, err
	}
	client, err := s.startLoad(ctx, lightJVM()...)
	if err != nil {
		return nil, err
	}
	for _, count := range counts {
		if err := client.do(ctx, "idle", b.url, jmsQueue, count); err != nil {
			return nil, err
		}
		if err := pause(ctx, idleFor); err != nil {
			return nil, err
		}
		kib, err := resident(b.cmd.Process.Pid)
		if err != nil {
			return nil, err
		}
		if client.hasEnded() {
			return nil, fmt.Errorf("one of %d readers failed\n%s", count, client.out)
		}
		cells = append(cells, fmt.Sprintf("%d MiB", kib>>10))
	}
	return cells, nil
}
