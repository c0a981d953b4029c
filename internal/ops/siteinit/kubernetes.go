package siteinit

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/situationd/situationd/internal/util/cmdline"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Kubernetes is the section kubernetes of a clients file.
type Kubernetes struct {
	Namespace      string `json:"namespace"`
	Image          string `json:"image"`
	PullSecret     string `json:"pull_secret,omitempty"`
	StorageClass   string `json:"storage_class,omitempty"`
	OpenShift      bool   `json:"openshift,omitempty"`
	ServiceMonitor bool   `json:"service_monitor,omitempty"`
	// Sidecars has the pod of each queue manager whose daemon runs beside it.
	Sidecars map[string]string `json:"sidecars,omitempty"`
}

const (
	placeKubernetes = "kubernetes"
	objectPrefix    = "situationd-"
	// adminName is the name of the Deployment and the Secret with the operator's login.
	adminName = objectPrefix + Admin
	// maxObjectName leaves room, within the 63 characters of a DNS label, for the names that others derive from ours.
	maxObjectName = 45
)

var (
	labelForm = form{lazyPattern(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$`), "use up to 63 lower-case letters, digits and inner hyphens"}
	nameForm  = form{lazyPattern(`^[a-z0-9]+((-+|\.)[a-z0-9]+)*$`), "use lower-case letters and digits, with hyphens or dots between them"}

	notInLabel = regexp.MustCompile(`[^a-z0-9]+`)
)

func kubernetesKeys() []yamlfile.Key {
	return []yamlfile.Key{
		{Place: placeKubernetes, Name: "namespace", Type: "text", Doc: "the namespace of the queue managers, in which the daemons run too"},
		{Place: placeKubernetes, Name: "image", Type: "text", Doc: "the image with situationd and IBM's client"},
		{Place: placeKubernetes, Name: "pull_secret", Type: "text", Doc: "the Secret with the login of the image's registry"},
		{Place: placeKubernetes, Name: "storage_class", Type: "text", Default: "the cluster's", Doc: "the class of the daemons' volumes"},
		{Place: placeKubernetes, Name: "openshift", Type: "true or false", Default: "false", Doc: "leave out fsGroup, which OpenShift assigns"},
		{Place: placeKubernetes, Name: "service_monitor", Type: "true or false", Default: "false", Doc: "add a ServiceMonitor, which needs the Prometheus Operator"},
		{Place: placeMember, Name: "sidecar", Type: "text", Doc: "in Kubernetes: the queue manager's pod, if the daemon runs in it"},
	}
}

// objectName returns the name of a member's Service and its other objects. It depends on no other member, so that it
// stays the same when the site changes.
func objectName(member string) string {
	const hashLength = 6
	words := strings.Trim(notInLabel.ReplaceAllString(strings.ToLower(member), "-"), "-")
	name := objectPrefix + words
	if words != "" && len(name) <= maxObjectName {
		return name
	}
	start := name[:min(len(name), maxObjectName-hashLength-1)]
	return strings.TrimRight(start, "-") + "-" + checksum([]byte(member))[:hashLength]
}

// kubernetes reads the section, and gives each member the address of its Service.
func (r *clientsReader) kubernetes(section *yaml.Node) *Kubernetes {
	const help = "write kubernetes: {namespace: mq, image: REGISTRY/NAME:TAG}"
	entries := r.Mapping(section, placeKubernetes, help)
	text := func(key string) string {
		if n := entries.Get(key); n != nil {
			return r.scalar(n, key)
		}
		return ""
	}
	for _, key := range []string{"namespace", "image"} {
		if text(key) == "" {
			r.reject(section, help, "the section kubernetes lacks the key %s", key)
		}
	}
	k := &Kubernetes{
		Namespace: text("namespace"), Image: text("image"), PullSecret: text("pull_secret"), StorageClass: text("storage_class"),
		Sidecars: map[string]string{},
	}
	if n := entries.Get("openshift"); n != nil {
		k.OpenShift = r.Boolean(n, "openshift")
	}
	if n := entries.Get("service_monitor"); n != nil {
		k.ServiceMonitor = r.Boolean(n, "service_monitor")
	}
	r.assignServices(k)
	r.readSidecars(k)
	return k
}

func (r *clientsReader) assignServices(k *Kubernetes) {
	owners := map[string]string{adminName: "the pod with the operator's login"}
	for _, m := range r.members {
		name := objectName(m.Name)
		if other := owners[name]; other != "" {
			r.reject(m.node, "give this member another name with name: NAME", "%s and %s would both have the name %s in Kubernetes", other, m.QMgr, name)
		}
		owners[name] = m.QMgr
		if len(m.Hosts) > 0 {
			r.reject(m.at("address"), "delete the key", "the key address is not allowed in Kubernetes, where the daemon of %s uses the address of its Service", m.QMgr)
		}
		if m.SharedHost {
			r.reject(m.at("shared_host"), "delete the key", "the key shared_host of %s is not allowed in Kubernetes", m.QMgr)
		}
		m.Hosts = []string{name + "." + k.Namespace + ".svc"}
		m.Names = append(m.Names, name) // the pod's host name, which the links in alerts have
	}
}

func (r *clientsReader) readSidecars(k *Kubernetes) {
	owners := map[string]string{}
	for _, m := range r.members {
		pod := r.text(m, "sidecar")
		if pod == "" {
			continue
		}
		if other := owners[pod]; other != "" {
			r.reject(m.node, "name each queue manager's own pod", "%s and %s are both sidecars in %s", other, m.QMgr, pod)
		}
		owners[pod] = m.QMgr
		k.Sidecars[m.QMgr] = pod
	}
}

// admitsOnlyItsPod reports whether a daemon is a sidecar whose channel no other pod can use.
func (s *State) admitsOnlyItsPod(d *Daemon) bool {
	isSidecar := s.Kubernetes != nil && s.Kubernetes.Sidecars[d.QMgr] != ""
	return isSidecar && slices.Equal(d.Client.Admit, []string{"127.0.0.1"})
}

// kubernetesSteps returns what a person does with the kustomization.
func (p *Plan) kubernetesSteps() []string {
	var lines []string
	if p.daemonsWith(p.isRestoredBare) != "" {
		lines = append(lines, "Compare: kubectl diff -k "+cmdline.Shell(p.host.Dir))
	}
	lines = append(lines, "Run: kubectl apply -k "+cmdline.Shell(p.host.Dir))
	earlier := p.host.History.kubernetesMembers()
	isAdded, keepsAVolume := false, false
	for _, m := range p.next.kubernetesMembers() {
		isAdded = isAdded || p.isFirst(m.MQSC)
		keepsAVolume = keepsAVolume || slices.ContainsFunc(earlier, m.hasObjectsOf)
		i := slices.IndexFunc(earlier, func(old *kubernetesMember) bool { return old.QMgr == m.QMgr })
		switch {
		case !p.isNew(m.MQSC):
		case m.Pod != "":
			lines = append(lines, fmt.Sprintf("%s: run situationd.mqsc of the ConfigMap %s, and add kustomize/peers.yaml to the manifests of its StatefulSet.", m.QMgr, m.MQSCName()))
		case i >= 0 && earlier[i].Name != m.Name:
			lines = append(lines, fmt.Sprintf("%s: replace %s by %s in spec.queueManager.mqsc.", m.QMgr, earlier[i].MQSCName(), m.MQSCName()))
		case i < 0 || p.First():
			lines = append(lines, fmt.Sprintf("%s: add {configMap: {name: %s, items: [situationd.mqsc]}} to spec.queueManager.mqsc, unless it is there.", m.QMgr, m.MQSCName()))
		default:
			lines = append(lines, m.QMgr+": its MQSC has changed, and runs when the queue manager next starts.")
		}
	}
	asOperator := fmt.Sprintf("Then run: kubectl -n %s exec -it deploy/%s -- situationd ", p.next.Kubernetes.Namespace, adminName)
	switch {
	case len(earlier) > 0 && !keepsAVolume:
		lines = append(lines, "The new volumes have no stored rules, so no queue is protected.", asOperator+"protect QUEUE")
	case !isAdded:
	case p.First():
		lines = append(lines, asOperator+"protect QUEUE")
	default:
		lines = append(lines, asOperator+"protect --sync")
	}
	return lines
}

// leftoverSteps returns the commands that delete the objects of former daemons, which kubectl apply would leave running.
func (p *Plan) leftoverSteps() (lines []string) {
	earlier := p.host.History
	if earlier == nil || earlier.Kubernetes == nil {
		return nil
	}
	members := p.next.kubernetesMembers()
	for _, old := range earlier.kubernetesMembers() {
		i := slices.IndexFunc(members, old.hasObjectsOf)
		var kinds string
		switch {
		case i < 0:
			kinds = "deployment,service,pvc,secret,configmap"
		case old.Pod == "" && members[i].Pod != "":
			kinds = "deployment"
		default:
			continue
		}
		lines = append(lines, fmt.Sprintf("%s: delete its former daemon: kubectl -n %s delete %s -l app=%s", old.QMgr, old.Namespace, kinds, old.Name))
	}
	if len(lines) > 0 {
		lines = slices.Insert(lines, 0, "A former daemon's journal, stored rules and lowered values are lost with its volume. "+
			"First run situationd lowered in its pod, and check that the list is empty.")
	}
	if namespace := earlier.Kubernetes.Namespace; p.next.Kubernetes == nil || p.next.Kubernetes.Namespace != namespace {
		lines = append(lines, fmt.Sprintf("Delete the operator's login there too: kubectl -n %s delete deployment,secret -l app=%s", namespace, adminName))
	}
	return lines
}

func (m *kubernetesMember) hasObjectsOf(other *kubernetesMember) bool {
	return m.Name == other.Name && m.Namespace == other.Namespace
}

// describeKubernetes adds the notes on changes that kubectl apply does not bring to the pods.
func (p *Plan) describeKubernetes() {
	kustomization := string(p.contents["kustomization.yaml"])
	for _, name := range p.host.clients.existing {
		isOfInit := p.during[name] != nil || strings.Contains(path.Base(name), ".bak")
		if !isOfInit && !strings.Contains(kustomization, name) {
			p.notef("%s is not copied into the pod. If situationd.yaml names it, first put it into the Secret situationd.extra, or the daemon cannot start.",
				path.Join(p.host.Dir, name))
		}
	}
	if p.host.History == nil || p.host.History.Kubernetes == nil {
		return
	}
	if was, next := p.host.History.Kubernetes, p.next.Kubernetes; was.Namespace == next.Namespace && was.StorageClass != next.StorageClass {
		p.notef("kubectl apply cannot change the storage_class of an existing volume. Restore the earlier storage_class, or replace one member at a time: " +
			"delete its Deployment and its pvc with the journal, apply, and run protect --sync.")
	}
}
