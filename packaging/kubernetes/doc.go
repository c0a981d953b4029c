// Package kubernetes tests the manifests in this folder. It is a separate module, so that situationd does not
// depend on Kubernetes.
package kubernetes
