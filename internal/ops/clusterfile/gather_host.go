package clusterfile

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"path/filepath"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/backend/amqpport"
	"github.com/situationd/situationd/internal/config/webconfig"
	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/internal/util/yamlfile"
	"github.com/situationd/situationd/mqengine"
	"github.com/situationd/situationd/mqengine/rest"
)

// Name is the cluster file in the folder of the configuration. The unit situationd-cluster@ reads it.
const Name = "cluster.yaml"

// Read reads a cluster file.
func Read(path string) (*File, error) {
	text, err := lastgood.Read(path)
	if err != nil {
		return nil, err
	}
	file, problems := Parse(path, text)
	return file, yamlfile.AsError(problems)
}

// memberDir returns the folder for the last good versions of a member's files. The queue manager's own folder may
// not exist yet.
func memberDir(data, qmgr string) string {
	name, _ := mqengine.FolderName(qmgr) // the loaders have checked the name
	return filepath.Join(data, "clusters", name)
}

// start describes the last start of a member from its cluster file, for its daemon, doctor and strmqm.
type start struct {
	Path   string `json:"path"`
	HasTLS bool   `json:"tls"`
	Ports  string `json:"ports"` // see describePorts
}

func startRecord(dir string) lastgood.Copy { return lastgood.In(dir, "start.json") }

// readStart returns the zero value if an earlier release, or another user, has started the member.
func readStart(dir string) (s start) {
	if json.Unmarshal(startRecord(dir).Load(), &s) != nil {
		return start{}
	}
	return s
}

func (c *Cluster) recordStart(m *Member) error {
	path, err := filepath.Abs(c.File.path)
	if err != nil {
		return err
	}
	dir := memberDir(c.Data, m.Name)
	users, _ := webconfig.Open(m.amqp.Users(dir)) // the port has reported an error
	text, err := json.Marshal(start{Path: path, HasTLS: c.File.HasTLS(), Ports: m.describePorts(users)})
	if err != nil {
		return err
	}
	return startRecord(dir).Save(text)
}

// describePorts returns a text that changes with each setting that only a restart applies to the ports for applications.
func (m *Member) describePorts(users *webconfig.File) string {
	hasTLS := m.amqp.UsersFile != "" && users.UsesTLS()
	settings := []any{m.amqp.Address, filepath.Base(m.amqp.UsersFile), m.amqp.IdleTimeout, hasTLS, m.rest.Address, filepath.Base(m.rest.UsersFile)}
	if m.amqp.TLSOff {
		settings = append(settings, "tls: off")
	}
	return fmt.Sprint(settings)
}

// RESTOptions returns the settings for serving the member's REST API.
func (m *Member) RESTOptions(qm *mqengine.QueueManager) rest.Options {
	return rest.Options{QueueManager: qm, Socket: qm.Socket(), TLSOff: m.rest.TLSOff, Refusal: m.rest.Refusal(nil)}
}

// ListenREST opens the port of the member's REST API. An error names its place in the cluster file. If a web
// configuration that once worked is wrong, the result is nil, so that the queue manager starts without the API.
func (m *Member) ListenREST(ctx context.Context, data string, logger hclog.Logger) (*rest.Endpoint, error) {
	var users *webconfig.File
	if m.rest.UsersFile != "" {
		var err error
		users, err = webconfig.Open(m.rest.Users(memberDir(data, m.Name)))
		if hasCopy := err == nil; hasCopy && users.Err() != nil {
			logger.Warn("the REST API is off; correct its web configuration, and restart the member", "qmgr", m.Name, "error", users.Err())
			return nil, nil
		}
	}
	endpoint, err := rest.Listen(ctx, m.rest.Address, m.rest.UsersFile)
	if err == nil {
		for _, s := range m.restShortfalls(users) {
			logger.Warn(s.String(), "qmgr", m.Name)
		}
		if err := users.Save(); err != nil {
			logger.Warn(err.Error(), "qmgr", m.Name)
		}
		return endpoint, nil
	}
	problem := m.rest.place
	problem.Message = "the REST API of " + m.Name + ": " + err.Error()
	if network := (*net.OpError)(nil); !errors.As(err, &network) {
		problem.Help = []string{"web_config must name a readable file with basic_auth_users or client certificates"}
	}
	return nil, errors.New(problem.Brief())
}

// ListenAMQP opens the member's AMQP port, if it has one. An error names its place in the cluster file.
func (m *Member) ListenAMQP(ctx context.Context, data string) (*amqpport.Port, error) {
	port, err := amqpport.ListenWithCopy(ctx, m.amqp.AMQP, memberDir(data, m.Name))
	if err != nil {
		problem := m.amqp.place
		problem.Message = "the AMQP port of " + m.Name + ": " + err.Error()
		return nil, errors.New(problem.Brief())
	}
	return port, nil
}
