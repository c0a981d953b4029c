package kubernetes

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// decode reads every document of a manifest. An unknown or duplicate key is an error.
func decode(t *testing.T, name string, text []byte) []runtime.Object {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{corev1.AddToScheme, appsv1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	strict := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	documents := yaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text)))
	var out []runtime.Object
	for {
		document, err := documents.Read()
		if errors.Is(err, io.EOF) {
			return out
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		object, _, err := strict.Decode(document, nil, nil)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		out = append(out, object)
	}
}

// manifests returns the objects of each manifest file, and those of the kustomize output.
func manifests(t *testing.T) map[string][]runtime.Object {
	t.Helper()
	out := map[string][]runtime.Object{}
	files, err := filepath.Glob("*.yaml")
	if err != nil || len(files) < 2 {
		t.Fatal(files, err)
	}
	for _, file := range append(files, "kustomize/queue-manager.yaml", "kustomize/sidecar.yaml", "kustomize/peers.yaml") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		out[file] = decode(t, file, text)
	}
	made, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), "kustomize")
	if err != nil {
		t.Fatal(err)
	}
	text, err := made.AsYaml()
	if err != nil {
		t.Fatal(err)
	}
	out["kustomize"] = decode(t, "kustomize", text)
	return out
}

func TestManifests_DecodeStrictly(t *testing.T) {
	for name, objects := range manifests(t) {
		if len(objects) == 0 {
			t.Errorf("%s has no object", name)
		}
	}
}

func podOf(object runtime.Object) *corev1.PodSpec {
	switch o := object.(type) {
	case *appsv1.StatefulSet:
		return &o.Spec.Template.Spec
	case *appsv1.Deployment:
		return &o.Spec.Template.Spec
	}
	return nil
}

func checksHealth(c *corev1.Container) bool {
	command := c.Command
	if c.LivenessProbe != nil {
		command = c.LivenessProbe.Exec.Command
	}
	return strings.Contains(strings.Join(command, " "), "situationd healthcheck")
}

// canStopThePod reports whether the kubelet would wait for a volume's content, or evict the pod when it is full.
func canStopThePod(v *corev1.Volume) bool {
	isRequired := func(optional *bool) bool { return optional == nil || !*optional }
	switch {
	case v.EmptyDir != nil:
		return v.EmptyDir.SizeLimit != nil && v.EmptyDir.Medium != corev1.StorageMediumMemory
	case v.ConfigMap != nil:
		return isRequired(v.ConfigMap.Optional)
	}
	return slices.ContainsFunc(v.Projected.Sources, func(source corev1.VolumeProjection) bool {
		if source.ConfigMap != nil {
			return isRequired(source.ConfigMap.Optional)
		}
		return isRequired(source.Secret.Optional)
	})
}

func TestManifests_ASidecarsVolumesCannotStopThePod(t *testing.T) {
	all := manifests(t)
	for _, name := range []string{"sidecar.yaml", "kustomize", "kustomize/peers.yaml"} {
		i := slices.IndexFunc(all[name], func(object runtime.Object) bool { return podOf(object) != nil })
		for _, v := range podOf(all[name][i]).Volumes {
			if strings.HasPrefix(v.Name, "situationd-") && canStopThePod(&v) {
				t.Errorf("%s: the volume %s can stop the queue manager", name, v.Name)
			}
		}
	}
}

// Every volume that a container mounts exists, and situationd is in every pod.
func TestManifests_PodsAreComplete(t *testing.T) {
	for name, objects := range manifests(t) {
		if strings.HasPrefix(name, "kustomize/") {
			continue // incomplete until kustomize merges them
		}
		found := false
		for _, object := range objects {
			pod := podOf(object)
			if pod == nil {
				continue
			}
			var volumes []string
			for _, v := range pod.Volumes {
				volumes = append(volumes, v.Name)
			}
			if set, ok := object.(*appsv1.StatefulSet); ok {
				for _, claim := range set.Spec.VolumeClaimTemplates {
					volumes = append(volumes, claim.Name)
				}
			}
			for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
				for _, m := range c.VolumeMounts {
					if !slices.Contains(volumes, m.Name) {
						t.Errorf("%s: container %s mounts %s, which is not a volume", name, c.Name, m.Name)
					}
				}
				if c.Name != "situationd" {
					continue
				}
				found = true
				if s := c.SecurityContext; s == nil || s.ReadOnlyRootFilesystem == nil || !*s.ReadOnlyRootFilesystem {
					t.Errorf("%s: the root file system of situationd is writable", name)
				}
				if !checksHealth(&c) {
					t.Errorf("%s: neither a liveness probe nor the command of situationd runs its healthcheck", name)
				}
			}
		}
		if !found {
			t.Errorf("%s has no container situationd", name)
		}
	}
}

// The configuration files in the ConfigMaps pass `situationd check`.
func TestManifests_ConfigFilesAreValid(t *testing.T) {
	program := filepath.Join(t.TempDir(), "situationd")
	build := exec.Command("go", "build", "-o", program, "./cmd/situationd")
	build.Dir = filepath.Join("..", "..")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	checked := 0
	for name, objects := range manifests(t) {
		for _, object := range objects {
			config, ok := object.(*corev1.ConfigMap)
			if !ok || config.Data["situationd.yaml"] == "" {
				continue
			}
			dir := t.TempDir()
			for file, text := range config.Data {
				text = strings.ReplaceAll(text, "/run/secrets/situationd/", dir+"/")
				if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.WriteFile(filepath.Join(dir, "password"), []byte("x"), 0o600); err != nil {
				t.Fatal(err)
			}
			if out, err := exec.Command(program, "check", filepath.Join(dir, "situationd.yaml")).CombinedOutput(); err != nil {
				t.Errorf("%s: %v\n%s", name, err, out)
			}
			checked++
		}
	}
	if checked < 3 {
		t.Errorf("only %d configuration files were found", checked)
	}
}
