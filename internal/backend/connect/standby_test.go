package connect

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/situationd/situationd/internal/config"
	"github.com/situationd/situationd/mqengine/mqi"
)

// The test is not parallel: a fork in another goroutine could hold the script open, and exec would fail.
func TestDetectStandby(t *testing.T) {
	const (
		noListener, notRunning, standby = mqi.MQRC_HOST_NOT_AVAILABLE, mqi.MQRC_Q_MGR_NOT_AVAILABLE, mqi.MQRC_STANDBY_Q_MGR
		here, remote                    = "127.0.0.1(1414)", "192.0.2.1(1414)" // nothing is dialled
	)
	for name, c := range map[string]struct {
		host, dspmq, activeAt string
		got, want             mqi.Reason
	}{
		"an idle RDQM node":                       {"", "RUNNING ELSEWHERE", "", notRunning, standby},
		"a client of a standby":                   {here, "RUNNING AS STANDBY", "", noListener, standby},
		"a client of a replica":                   {"localhost", "Replica", "", noListener, standby},
		"a container without dspmq":               {here, "", "http://a", noListener, standby},
		"a shared disk is on the other host":      {"", "ENDED NORMALLY", "http://a", notRunning, standby},
		"a client of another host's standby":      {remote, "RUNNING", "http://a", noListener, standby},
		"down on all hosts":                       {"", "ENDED UNEXPECTEDLY", "", notRunning, notRunning},
		"no information":                          {here, "", "", noListener, noListener},
		"only the listener is down":               {here, "RUNNING", "http://a", noListener, noListener},
		"dspmq describes another instance":        {remote, "RUNNING AS STANDBY", "", noListener, noListener},
		"no host of the list answers":             {here + "," + remote, "REPLICA", "http://a", noListener, noListener},
		"not authorized does not mean standby":    {here, "REPLICA", "http://a", mqi.MQRC_NOT_AUTHORIZED, mqi.MQRC_NOT_AUTHORIZED},
		"a misspelled name does not mean standby": {"", "REPLICA", "http://a", mqi.MQRC_Q_MGR_NAME_ERROR, mqi.MQRC_Q_MGR_NAME_ERROR},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			if err := os.Mkdir(filepath.Join(root, "bin"), 0o700); err != nil {
				t.Fatal(err)
			}
			if c.dspmq != "" {
				if err := os.WriteFile(filepath.Join(root, "bin", "dspmq"), []byte("#!/bin/sh\necho 'QMNAME(QM1) STATUS("+c.dspmq+")'"), 0o700); err != nil {
					t.Fatal(err)
				}
			}
			q := &config.QueueManager{Name: "QM1", Connect: config.MQI}
			q.MQI.Library, q.MQI.Host, q.MQI.Binding = filepath.Join(root, "lib64", "libmqm_r.so"), c.host, "client"
			if c.host == "" {
				q.MQI.Binding = "local"
			}
			d := NewDialer(q, Options{ActiveAt: func(context.Context) string { return c.activeAt }})
			if err := d.detectStandby(t.Context(), mqi.Errorf("MQCONNX", "QM1", c.got, "failed")); mqi.ReasonOf(err) != c.want {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}
