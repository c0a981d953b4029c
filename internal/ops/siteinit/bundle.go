package siteinit

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"golang.org/x/crypto/bcrypt"
)

// A bundle is a tar file with these two entries. It is read in memory, and no name in it becomes a path.
const (
	siteEntry = "site.json"
	sumEntry  = "site.sha256"
	// maxFile limits a bundle, and every other file that init reads. 1,000 members need about 1 MiB.
	maxFile   = 16 << 20
	tarBlock  = 512
	tarEnding = 2 * tarBlock
)

var (
	errCut   = errors.New("it is cut off, damaged, or not a bundle")
	errEmpty = errors.New("it is empty")
)

func checksum(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }

func sumLine(site []byte) string { return checksum(site) + "  " + siteEntry + "\n" }

func encode(value any) ([]byte, error) {
	text, err := json.MarshalIndent(value, "", "  ")
	return append(text, '\n'), err
}

// bundle returns the site as a tar file. The same site gives the same bytes.
func (s *Site) bundle() ([]byte, error) {
	text, err := encode(s)
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	add := func(name string, data []byte) error {
		if err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(data)), ModTime: time.Unix(0, 0)}); err != nil {
			return err
		}
		_, err := w.Write(data)
		return err
	}
	err = errors.Join(err, add(siteEntry, text), add(sumEntry, []byte(sumLine(text))), w.Close())
	return b.Bytes(), err
}

// parseBundle returns the site in a bundle.
func parseBundle(data []byte) (*Site, error) {
	entries := map[string][]byte{}
	for r := tar.NewReader(bytes.NewReader(data)); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		switch {
		case h == nil:
			return nil, errCut
		case h.Typeflag != tar.TypeReg:
			return nil, fmt.Errorf("its entry %.80q is a link or another special file", h.Name)
		case (h.Name != siteEntry && h.Name != sumEntry) || entries[h.Name] != nil:
			return nil, fmt.Errorf("it has the entry %.80q, which init does not write", h.Name)
		case h.Size > maxFile:
			return nil, fmt.Errorf("its entry %s is longer than %d MiB", h.Name, maxFile>>20)
		}
		if entries[h.Name], err = io.ReadAll(r); err != nil {
			return nil, errCut
		}
	}
	whole := len(data)%tarBlock == 0 && bytes.HasSuffix(data, make([]byte, tarEnding))
	var s Site
	if !whole || string(entries[sumEntry]) != sumLine(entries[siteEntry]) || json.Unmarshal(entries[siteEntry], &s) != nil {
		return nil, errCut
	}
	return &s, s.check()
}

// check reports whether files can be derived from a site that was read from a bundle or from the state.
func (s *Site) check() error {
	if s.Format > format {
		return errors.New("a newer release wrote it, so upgrade this host first")
	}
	if s.Format != format || s.ID == "" || len(s.Members) == 0 || s.Keys == nil || strings.TrimSpace(s.PeerPassword) == "" {
		return errors.New("it is incomplete")
	}
	if !strings.HasSuffix(s.CA, s.CompanyCA) {
		return errors.New("its certificate authorities are damaged")
	}
	for _, user := range Users() {
		if _, err := bcrypt.Cost([]byte(s.Hashes[user])); err != nil {
			return fmt.Errorf("it has no login for %s", user)
		}
	}
	for _, address := range s.Alertmanagers {
		if err := CheckAlertmanager(address); err != nil {
			return err
		}
	}
	if err := checkAlertLabels(s.AlertLabels); err != nil {
		return err
	}
	return s.checkMembers()
}
