package siteinit

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

const twoPods = `kubernetes: {namespace: mq, image: "example.com/sitd:1"}
defaults: {queues: "APP.**", conname: mq, key_repository: key.kdb, password_file: mq.password}
members:
  - {qmgr: QM1}
  - {qmgr: QM_A.1}
`

func TestKubernetes_ObjectNames(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("A", 26) + "." + strings.Repeat("B", 20)
	var names []string
	for _, member := range []string{"QM1", "QM_A.1", "_", "__", "9.", long + "1", long + "2"} {
		name := objectName(member)
		isValid := labelForm.pattern().MatchString(name) && len(name) <= maxObjectName
		if !isValid || slices.Contains(names, name) {
			t.Errorf("%s becomes %s, after %v", member, name, names)
		}
		names = append(names, name)
	}
}

func TestKubernetes_BadInput(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ old, replacement, want string }{
		{"QM1", "qm.a_1", "qm.a_1 and QM_A.1 would both have the name situationd-qm-a-1"},
		{"QM1", "ADMIN", "would both have the name situationd-admin"},
		{"QM1", "QM1, address: d1", "the address of its Service"},
		{"QM1", "QM1, shared_host: true", "shared_host of QM1 is not allowed"},
		{"conname: mq", "conname: mq, sidecar: qm-0", "both sidecars in qm-0"},
		{"namespace: mq, ", "", "lacks the key namespace"},
		{"namespace: mq", "namespace: MQ.prod", "not valid for namespace"},
		{"example.com/sitd:1", "a b", "not valid for image"},
		{"example.com", "https://example.com", "not valid for image"},
		{"key.kdb", "missing.kdb", "missing.kdb"},
	} {
		newClientsSite(t, strings.Replace(twoPods, c.old, c.replacement, 1)).refuses(Request{}, c.want)
	}
	other := newClientsSite(t, twoPods).init(Request{})
	newClientsSite(t, twoPods).refuses(Request{From: &other.next.Site}, "cannot join a site outside it")
}

func TestKubernetes_OnlySecretsHaveSecrets(t *testing.T) {
	t.Parallel()
	s := newClientsSite(t, twoPods)
	p := s.init(Request{Alertmanagers: []string{"https://alerts/hunter2"}})
	var k struct {
		Resources  []string
		ConfigMaps []struct{ Files []string } `yaml:"configMapGenerator"`
	}
	if err := yaml.Unmarshal([]byte(s.read("site/kustomization.yaml")), &k); err != nil || len(k.ConfigMaps) != 4 {
		t.Fatal(k, err)
	}
	public := append([]string{"kustomization.yaml"}, k.Resources...)
	for _, generator := range k.ConfigMaps {
		public = append(public, generator.Files...)
	}
	for _, name := range public {
		text := s.read("site/" + strings.TrimPrefix(name, "situationd.mqsc="))
		for _, secret := range []string{"hunter2", "PRIVATE KEY", p.next.Site.PeerPassword, p.next.Site.Hashes[Admin], p.next.Authority.Passwords[Admin]} {
			if text == "" || strings.Contains(text, secret) {
				t.Errorf("%s is missing, or has %s", name, secret)
			}
		}
	}
	files, _ := filepath.Glob(s.path("site/members/QM_A.1/*"))
	for _, file := range files {
		s.has("site/kustomization.yaml", "members/QM_A.1/"+filepath.Base(file))
	}
}

func TestKubernetes_Manifests(t *testing.T) {
	t.Parallel()
	const prefix = "site/kubernetes/situationd-qm-a-1."
	s := newClientsSite(t, twoPods)
	s.init(Request{})
	s.has("site/members/QM1/members.yaml", "situationd-qm-a-1.mq.svc:9420")
	s.has(prefix+"service.yaml", "publishNotReadyAddresses: true", "targetPort: 9420")
	s.has(prefix+"deployment.yaml", "type: Recreate", "enableServiceLinks: false", "fsGroup: 1001", "claimName: situationd-qm-a-1")
	s.edit("clients.yaml", "namespace: mq", "namespace: mq, openshift: true, pull_secret: registry, storage_class: fast")
	s.edit("clients.yaml", "conname: mq", "conname: mq, user: situationd-daemon, subject: 'OU=a,OU=b'")
	s.write("site/members/QM1/more.yaml", "# mine")
	s.prints(s.init(Request{}), "cannot change the storage_class", "more.yaml is not copied into the pod", "more than 12 characters", "order of several OU or DC")
	s.has("site/kustomization.yaml", "QM1/ccdt.json\"\n      - \"members/QM1/situationd.yaml")
	s.has(prefix+"claim.yaml", `storageClassName: "fast"`)
	s.has(prefix+"deployment.yaml", `imagePullSecrets: [{name: "registry"}]`)
	if strings.Contains(s.read(prefix+"deployment.yaml"), "fsGroup:") {
		t.Error("OpenShift refuses a fixed fsGroup")
	}
}

func TestKubernetes_ChangesKeepPatchesAndNameFormerDaemons(t *testing.T) {
	t.Parallel()
	const patches = "patches: [{path: mine.yaml}]\n"
	s := newClientsSite(t, twoPods)
	s.advises(s.init(Request{}), "deploy/situationd-admin -- situationd protect QUEUE")
	s.write("site/kustomization.yaml", s.read("site/kustomization.yaml")+patches)
	s.edit("clients.yaml", "QM_A.1", "QM3")
	s.edit("clients.yaml", "QM1", "QM1, sidecar: qm1-0")
	p := s.init(Request{})
	s.has("site/kustomization.yaml", patches, "situationd-qm3.deployment.yaml")
	s.has("site/kubernetes/situationd-qm1.service.yaml", `pod-name: "qm1-0"`)
	s.prints(p, "QM_A.1: run revert --all in its daemon's pod before")
	s.advises(p, "delete deployment -l app=situationd-qm1")
	s.advises(p, "delete deployment,service,pvc,secret,configmap -l app=situationd-qm-a-1")
	s.advises(p, "protect --sync")
	if strings.Contains(s.read("site/kustomization.yaml"), "situationd-qm1.deployment.yaml") {
		t.Error("a sidecar has a Deployment too")
	}
}

func TestKubernetes_AlertsHaveTheNamespace(t *testing.T) {
	t.Parallel()
	s := newClientsSite(t, twoPods)
	s.init(Request{})
	s.has("site/members/QM1/situationd.yaml", `"namespace": "mq"`)
	s.edit("clients.yaml", "namespace: mq", "namespace: prod")
	s.init(Request{})
	s.has("site/members/QM1/situationd.yaml", `"namespace": "prod"`)
	s.has("site/operator/members.yaml", `"namespace": "prod"`)
	for _, chosen := range []string{"monitoring", ""} {
		s.init(Request{AlertLabels: map[string]string{"namespace": chosen}})
		if got := s.init(Request{}).AlertLabels()["namespace"]; got != chosen {
			t.Errorf("the next run has changed the label from %q to %q", chosen, got)
		}
	}
}

func TestKubernetes_ServiceMonitorFollowsTheSite(t *testing.T) {
	t.Parallel()
	const file, login = "site/kubernetes/service-monitor.yaml", "site/operator/prometheus.env"
	s := newClientsSite(t, twoPods)
	s.edit("clients.yaml", "namespace:", "service_monitor: true, namespace:")
	s.init(Request{})
	s.edit(file, "release: prometheus", "release: ours")
	s.edit("clients.yaml", "QM1", "QM3")
	s.init(Request{AlertLabels: map[string]string{"team": "a$1"}, Passwords: []string{Prometheus}})
	s.has(file, "release: ours", `"situationd-qm3.`, `{targetLabel: "team", replacement: "a$$1"}`)
	s.has(login, "password="+s.read("site/operator/prometheus.password"))
	if strings.Contains(s.read(file), "situationd-qm1") {
		t.Error("the former member is still scraped")
	}
	if info, err := os.Stat(s.path(login)); err != nil || info.Mode() != 0o600 {
		t.Errorf("others can read Prometheus' password (%v)", err)
	}
}

func TestKubernetes_KeysAreDocumented(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/kubernetes.md")
	for _, key := range kubernetesKeys() {
		if !strings.Contains(string(page), "`"+key.Name+"`") {
			t.Errorf("docs/kubernetes.md lacks the key %s (%v)", key.Name, err)
		}
	}
}

func TestKubernetes_NothingIsLostSilently(t *testing.T) {
	t.Parallel()
	s := newClientsSite(t, twoPods)
	restored := newClientsSite(t, twoPods).init(Request{Restore: s.init(Request{}).next.shared()})
	s.prints(restored, "lacks your rules")
	s.advises(restored, "kubectl diff -k")

	s.write("site/members/QM1/rules.yaml", "# mine")
	s.edit("clients.yaml", "QM1", "QM1, name: one")
	s.refuses(Request{}, "your edits of "+s.path("site/members/QM1/rules.yaml")+", and nothing")
	p := s.init(Request{Force: true})
	s.has("site/members/QM1/rules.yaml", "# mine")
	s.advises(p, "replace mqsc-situationd-qm1 by mqsc-situationd-one")
	s.advises(p, "journal")

	s.edit("clients.yaml", "namespace: mq", "namespace: other")
	p = s.init(Request{})
	s.advises(p, "-n mq delete deployment,secret -l app=situationd-admin")
	s.advises(p, "no queue is protected")
}

func TestKubernetes_InterruptedRemovalNamesTheFormerDaemon(t *testing.T) {
	t.Parallel()
	s := newClientsSite(t, twoPods)
	s.init(Request{})
	s.edit("clients.yaml", "  - {qmgr: QM1}", "")
	p, err := s.plan(Request{})
	if err != nil {
		t.Fatal(err)
	}
	p.Writes[0] = Write{Path: s.path("missing"), Remove: true}
	if p.Apply(t.Context(), nil) == nil {
		t.Fatal("the run was not interrupted")
	}
	s.advises(s.init(Request{}), "-l app=situationd-qm1")
}
