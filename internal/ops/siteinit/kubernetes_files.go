package siteinit

import (
	_ "embed"
	"path"
	"slices"
	"strconv"
	"strings"
	"text/template"
)

//go:embed kubernetes.tmpl
var manifestTemplates string

// kubernetesMember has the values of a member's manifests. Its files are relative to the site's folder.
type kubernetesMember struct {
	*Kubernetes
	QMgr, Name string
	// Pod is the queue manager's pod if the daemon is a sidecar.
	Pod  string
	MQSC string
	// Config has the files whose change restarts the daemon.
	Config, Public, Secret []string
}

// MQSCName returns the name of the ConfigMap for the queue manager. With a suffix, it could be another member's name.
func (m *kubernetesMember) MQSCName() string { return "mqsc-" + m.Name }

func (s *State) kubernetesMembers() []*kubernetesMember {
	if s == nil || s.Kubernetes == nil {
		return nil
	}
	var out []*kubernetesMember
	for i := range s.Daemons {
		d := &s.Daemons[i]
		m := &kubernetesMember{Kubernetes: s.Kubernetes, QMgr: d.QMgr, Name: objectName(d.Client.Name), Pod: s.Kubernetes.Sidecars[d.QMgr], MQSC: d.mqscFile()}
		for _, f := range s.memberFiles(d) {
			switch {
			case slices.Contains(d.startFiles(), f.name):
				m.Config = append(m.Config, f.name)
			case f.access == everyone, f.name == d.path("rules.yaml"), f.name == d.path("survey.yaml"):
				m.Public = append(m.Public, f.name)
			default:
				m.Secret = append(m.Secret, f.name)
			}
		}
		out = append(out, m)
	}
	return out
}

// kubernetesFiles returns the manifests, and the kustomization that makes ConfigMaps and Secrets of the site's other
// files. None of them holds a secret. Each has one object, because init merges edits only into a single document.
func (s *State) kubernetesFiles() []file {
	templates := template.Must(template.New("").Funcs(template.FuncMap{"quote": strconv.Quote, "replacement": replacement}).Parse(manifestTemplates))
	var out []file
	var resources []string
	add := func(name, kind string, values any) {
		var text strings.Builder
		_ = templates.ExecuteTemplate(&text, kind, values) // only a wrong template fails, and the tests run each
		out = append(out, file{name: name, text: text.String()})
		resources = append(resources, name)
	}
	admin := &kubernetesMember{Kubernetes: s.Kubernetes, Name: adminName}
	for _, name := range []string{"members.yaml", "ca.pem", adminLogin, Admin + ".password"} {
		admin.Secret = append(admin.Secret, path.Join(operatorFolder, name))
	}
	add("kubernetes/"+adminName+".yaml", "admin", admin)
	members := s.kubernetesMembers()
	for _, m := range members {
		kinds := []string{"service"}
		if m.Pod == "" {
			kinds = append(kinds, "claim", "deployment")
		}
		for _, kind := range kinds {
			add("kubernetes/"+m.Name+"."+kind+".yaml", kind, m)
		}
	}
	if s.Kubernetes.ServiceMonitor {
		add("kubernetes/service-monitor.yaml", "monitor", map[string]any{"Members": members, "Labels": s.Site.AlertLabels})
	}
	add("kustomization.yaml", "kustomization", map[string]any{
		"Namespace": s.Kubernetes.Namespace, "Resources": resources, "Members": members, "Admin": admin, "Monitor": s.Kubernetes.ServiceMonitor,
	})
	return out
}

// replacement quotes a text for a relabeling of Prometheus, in which $ would name a group.
func replacement(text string) string { return strconv.Quote(strings.ReplaceAll(text, "$", "$$")) }
