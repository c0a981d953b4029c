package main

import (
	"bytes"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// The containers run as user 1001, as IBM's images do. The user's group is root, which has no special rights in
// the image. OpenShift runs a container under an arbitrary user, but always with this group.
const (
	passwd = "root:x:0:0::/:/sbin/nologin\nsituationd:x:1001:0::/var/lib/situationd:/sbin/nologin\n"
	group  = "root:x:0:\n"
)

// image creates the folder image-ARCH, from which packaging/container/*.Containerfile copy their files.
func (s *stage) image(arch string) error {
	root := filepath.Join(s.out, "image-"+arch)
	if err := os.RemoveAll(root); err != nil {
		return err
	}
	write := func(name string, text []byte, mode os.FileMode) error {
		file := filepath.Join(root, filepath.FromSlash(name))
		return errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, text, mode))
	}
	for _, name := range []string{"usr/bin/situationd", libexec + "/situationd-mqi", "usr/share/licenses/situationd/LICENSE", docs + "/THIRD-PARTY-NOTICES.gz"} {
		text, err := os.ReadFile(s.path(name))
		if errors.Is(err, os.ErrNotExist) {
			continue // there is no helper for s390x
		}
		if err != nil {
			return err
		}
		mode := os.FileMode(0o644)
		if info, err := os.Stat(s.path(name)); err == nil {
			mode = info.Mode().Perm()
		}
		if err := write(name, text, mode); err != nil {
			return err
		}
	}
	// A mount hides /etc/situationd, so survey.yaml goes to /usr/share, where a mounted configuration file can refer to it.
	survey, err := os.ReadFile("packaging/etc/survey.yaml")
	if err != nil {
		return err
	}
	if err := write("usr/share/situationd/survey.yaml", survey, 0o644); err != nil {
		return err
	}
	// The data folder is writable by the group, so that any user can use it.
	return errors.Join(write("etc/passwd", []byte(passwd), 0o644), write("etc/group", []byte(group), 0o644),
		write("etc/ssl/certs/ca-certificates.crt", authorities(), 0o644), write("data/.keep", nil, 0o664))
}

// authorities returns Mozilla's root certificates as PEM. It omits those that Mozilla trusts only with
// constraints, because a PEM file cannot express constraints.
func authorities() []byte {
	var out bytes.Buffer
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			_ = pem.Encode(&out, &pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}) // writing to a buffer cannot fail
		}
	}
	return out.Bytes()
}
