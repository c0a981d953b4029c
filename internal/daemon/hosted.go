package daemon

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/situationd/situationd/internal/backend/amqpport"
	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/rest"
	"github.com/situationd/situationd/mqengine/workload"
)

// openQueueManager starts a hosted queue manager. It first creates the queue manager if that does not exist.
func (d *Daemon) openQueueManager(ctx context.Context, data string) error {
	if d.config.QueueManager.Connect != config.Hosted {
		return nil
	}
	h := d.config.QueueManager.Hosted
	algorithm := workload.Modern
	if h.Workload == "v6" {
		algorithm = workload.V6
	}
	folder, err := mqengine.Folder(data, d.qmgr)
	if err != nil {
		return err
	}
	err = mqengine.Create(ctx, mqengine.CreateOptions{
		Data:     data,
		Name:     d.qmgr,
		MQSC:     h.MQSC,
		Workload: algorithm,
		Logger:   d.logger,
		Refused: func(e *mqengine.ScriptError) {
			d.logger.Error("an MQSC command was refused; the others are run", "file", e.File, "line", e.Line, "command", e.Text, "why", e.Why)
		},
		Remark: func(e *mqengine.ScriptError) {
			d.logger.Info("an MQSC command has no effect", "file", e.File, "line", e.Line, "why", e.Why)
		},
	})
	existed := errors.Is(err, mqengine.ErrExists)
	if err != nil && !existed {
		return err
	}
	if err := d.warnIfMQSCChanged(h.MQSC, existed); err != nil {
		return err
	}
	return d.startHosted(ctx, mqengine.Options{
		Name:     d.qmgr,
		Folder:   folder,
		Listen:   h.Listen,
		Workload: algorithm,
		Logger:   d.logger,
		TLSOff:   h.TLSOff,
	})
}

// startHosted starts the queue manager and its ports. It binds the ports first, so that one in use fails early.
func (d *Daemon) startHosted(ctx context.Context, options mqengine.Options) (err error) {
	h := d.config.QueueManager.Hosted
	if d.amqp, err = amqpport.ListenWith(ctx, h.AMQP, d.server.web.amqp); err != nil {
		return fmt.Errorf("queue_manager.hosted.amqp: %w", err)
	}
	defer func() {
		if err != nil {
			d.amqp.Close()
		}
	}()
	var endpoint *rest.Endpoint
	if h.REST != "" && !d.server.web.restOff {
		if endpoint, err = rest.Listen(ctx, h.REST, h.WebConfig); err != nil {
			return fmt.Errorf("queue_manager.hosted.rest: %w", err)
		}
	}
	d.hosted, err = mqengine.Start(ctx, options)
	if err != nil {
		if endpoint != nil {
			err = errors.Join(err, endpoint.Close())
		}
		return err
	}
	d.onClose("queue manager", func() error {
		stopCtx, cancel := context.WithTimeout(context.Background(), stopTimeout)
		defer cancel()
		return d.hosted.Stop(stopCtx)
	})
	if endpoint != nil {
		stopREST := endpoint.Start(context.WithoutCancel(ctx), rest.Options{
			QueueManager: d.hosted,
			Socket:       d.hosted.Socket(),
			TLSOff:       h.TLSOff,
			Refusal:      d.config.HostedREST().Refusal(d.config),
			Logger:       d.logger,
		})
		d.onClose("REST API", func() error { stopREST(); return nil })
	}
	d.amqp.Start(context.WithoutCancel(ctx), d.hosted, d.logger)
	d.onClose("AMQP port", func() error { d.amqp.Close(); return nil })
	return nil
}

// warnIfMQSCChanged logs a warning once per edit of a hosted queue manager's MQSC files, using a stored
// checksum. The files run only when the queue manager is created, so later edits have no effect.
func (d *Daemon) warnIfMQSCChanged(files []string, existed bool) error {
	if len(files) == 0 {
		return nil
	}
	sum := sha256.New()
	for _, name := range files {
		if err := hashFile(sum, name); err != nil {
			return err
		}
	}
	path, checksum := filepath.Join(d.dir, "mqsc.sum"), hex.EncodeToString(sum.Sum(nil))
	stored, err := os.ReadFile(path)
	if err == nil && string(stored) == checksum {
		return nil
	}
	if err == nil && existed {
		commands := make([]string, len(files))
		for i, name := range files {
			commands[i] = "situationd mqsc -f " + name + " " + d.qmgr
		}
		d.logger.Warn("the MQSC files of the configuration file have changed, but the daemon runs them only when it creates the queue manager; run them by hand",
			"command", strings.Join(commands, " && "))
	}
	return os.WriteFile(path, []byte(checksum), 0o640)
}

// hashFile adds the size and the content of a file to a checksum, in constant memory. A device counts as empty.
func hashFile(sum io.Writer, name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	fmt.Fprintf(sum, "%d\n", info.Size())
	_, err = io.Copy(sum, io.LimitReader(f, info.Size()))
	return err
}

// stopTimeout limits the shutdown of a hosted queue manager.
const stopTimeout = 20 * time.Second

// HostedAddr returns the address of the hosted queue manager's listener, or "".
func (d *Daemon) HostedAddr() string {
	if d.hosted == nil {
		return ""
	}
	return d.hosted.Addr()
}

// AMQPURL returns the URL of the hosted queue manager's AMQP port, or "".
func (d *Daemon) AMQPURL() string { return d.amqp.URL() }

// errHostedEnded describes a stop by endmqm, which is not a failure.
var errHostedEnded = errors.New("the hosted queue manager was ended")

// watchHosted stops the daemon when its hosted queue manager stops.
func (d *Daemon) watchHosted(ctx context.Context, stop context.CancelCauseFunc) error {
	select {
	case <-ctx.Done():
		return nil
	case <-d.hosted.Done():
	}
	if err := d.hosted.Err(); err != nil {
		return err
	}
	d.logger.Info(errHostedEnded.Error(), "qmgr", d.qmgr)
	stop(nil)
	return nil
}
