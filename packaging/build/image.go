package main

import (
	"bytes"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// user of the containers, the same as that of IBM's images. Its group is root's, which
// has no rights there: OpenShift gives a container any user, but always this group.
const (
	passwd = "root:x:0:0::/:/sbin/nologin\nsituationd:x:1001:0::/var/lib/situationd:/sbin/nologin\n"
	group  = "root:x:0:\n"
)

// image makes the folder IMAGE-ARCH that packaging/container/*.Containerfile copy from.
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
	// A mount hides /etc/situationd, so the survey lies where a mounted daemon file can name it.
	survey, err := os.ReadFile("packaging/etc/survey.yaml")
	if err != nil {
		return err
	}
	if err := write("usr/share/situationd/survey.yaml", survey, 0o644); err != nil {
		return err
	}
	// The data folder belongs to the group, whoever the user is.
	return errors.Join(write("etc/passwd", []byte(passwd), 0o644), write("etc/group", []byte(group), 0o644),
		write("etc/ssl/certs/ca-certificates.crt", authorities(), 0o644), write("data/.keep", nil, 0o664))
}

// authorities are Mozilla's, but for those that it trusts with limits, which a file of
// certificates cannot express.
func authorities() []byte {
	var out bytes.Buffer
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			_ = pem.Encode(&out, &pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}) // into memory
		}
	}
	return out.Bytes()
}
