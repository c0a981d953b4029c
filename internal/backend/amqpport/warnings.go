package amqpport

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/config/webconfig"
)

// RestartNote is the warning for a users file that has gained TLS.
const RestartNote = "the AMQP port's file turns on TLS, but the port is still unencrypted; restart the queue manager"

// FileError returns the error of a users file with its consequence, or nil.
func FileError(users *webconfig.File) error {
	switch err := users.Err(); {
	case err == nil:
		return nil
	case users.AdmitsNobody(), users.LacksCertificate():
		return fmt.Errorf("the AMQP port refuses new clients until its file is corrected: %w", err)
	default:
		return fmt.Errorf("the previous users and certificates of the AMQP port stay in force: %w", err)
	}
}

// fileLogInterval only delays warnings. Each login reads the file itself.
const fileLogInterval = 5 * time.Second

// fileLog logs each problem of a users file once, for a queue manager whose process has no status.
type fileLog struct {
	file   *webconfig.File
	logger hclog.Logger
	logged []string
}

func (l *fileLog) run(ctx context.Context) {
	ticker := time.NewTicker(fileLogInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			l.update()
		}
	}
}

func (l *fileLog) update() {
	warnings := l.warnings(time.Now())
	for _, text := range warnings {
		if !slices.Contains(l.logged, text) {
			l.logger.Warn(text)
		}
	}
	l.logged = warnings
}

func (l *fileLog) warnings(now time.Time) []string {
	warnings := l.file.Expiring(now)
	if err := l.file.Save(); err != nil {
		warnings = append(warnings, err.Error())
	}
	if l.file.AwaitsRestart() {
		warnings = append(warnings, RestartNote)
	}
	if err := FileError(l.file); err != nil {
		return append(warnings, err.Error())
	}
	if s := l.file.Shortfall(); s != nil {
		warnings = append(warnings, s.String())
	}
	for _, p := range l.file.Problems() {
		warnings = append(warnings, p.Brief())
	}
	return warnings
}
