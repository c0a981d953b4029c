package clusterfile

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/internal/util/textfile"
	"github.com/situationd/situationd/mqengine"
)

// keyFiles returns the paths of a member's certificate and of the authorities. init writes both.
func (f *File) keyFiles(qmgr string) (own, authorities string) {
	dir := filepath.Dir(f.path)
	own = filepath.Join(dir, "member-"+Instance(qmgr)+".pem")
	if _, err := os.Stat(own); errors.Is(err, fs.ErrNotExist) { // a host's only member
		own = filepath.Join(dir, "member.pem")
	}
	return own, filepath.Join(dir, "ca.pem")
}

// certificates are the contents of the keyFiles.
type certificates struct {
	own   tls.Certificate
	chain []*x509.Certificate
	roots *x509.CertPool
}

func (f *File) readCertificates(qmgr string) (*certificates, error) {
	ownPath, rootsPath := f.keyFiles(qmgr)
	pair, err := lastgood.Read(ownPath)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s has neither member.pem nor member-%s.pem", filepath.Dir(ownPath), Instance(qmgr))
	}
	if err != nil {
		return nil, err
	}
	c := &certificates{roots: x509.NewCertPool()}
	if c.own, err = tls.X509KeyPair(textfile.PEM(pair), textfile.PEM(pair)); err != nil {
		return nil, fmt.Errorf("%s: %w", ownPath, err)
	}
	if c.chain, err = x509.ParseCertificates(bytes.Join(c.own.Certificate, nil)); err != nil {
		return nil, fmt.Errorf("%s: %w", ownPath, err)
	}
	roots, err := lastgood.Read(rootsPath)
	if err != nil {
		return nil, err
	}
	if !c.roots.AppendCertsFromPEM(textfile.PEM(roots)) {
		return nil, fmt.Errorf("%s has no certificate", rootsPath)
	}
	return c, nil
}

const keysHelp = "run situationd init, with --cert and --key for a company's certificate; if a file is damaged, delete it first"

// checkCertificates reports whether a member could start with its certificates, and the others would accept them.
func (f *File) checkCertificates(qmgr string, now time.Time) error {
	c, err := f.readCertificates(qmgr)
	if err != nil {
		return fmt.Errorf("%s cannot start with tls: %s: %w; %s", qmgr, f.tls, err, keysHelp)
	}
	path, _ := f.keyFiles(qmgr)
	var invalid x509.CertificateInvalidError
	switch err := f.verifyMember(c.chain, c.roots, now); {
	case errors.As(err, &invalid) && now.After(invalid.Cert.NotAfter):
		return fmt.Errorf("the members refuse %s, which expired on %s; renew it; if init made it, run situationd init --renew",
			path, invalid.Cert.NotAfter.UTC().Format(time.DateOnly))
	case errors.As(err, &invalid) && now.Before(invalid.Cert.NotBefore):
		return fmt.Errorf("%s is not valid before %s; check this host's clock", path, invalid.Cert.NotBefore.UTC().Format(time.DateOnly))
	case err != nil:
		return fmt.Errorf("the members refuse %s: %w; install another certificate with situationd init, which checks it", path, err)
	}
	return nil
}

// memberTLS returns the protection of a member's channels, or nil if the file wants none.
func (f *File) memberTLS(qmgr string, logger hclog.Logger) (*mqengine.MemberTLS, error) {
	if !f.HasTLS() {
		return nil, nil
	}
	certs, err := f.readCertificates(qmgr)
	if err != nil {
		return nil, fmt.Errorf("tls: %s needs the certificates of this site: %w; %s", f.tls, err, keysHelp)
	}
	k := &memberKeys{qmgr: qmgr, logger: logger, file: f, certs: certs}
	return &mqengine.MemberTLS{Required: f.tls == tlsRequired, Keys: k.current}, nil
}

// protectChannels sets the options that decide who may start a channel.
func (f *File) protectChannels(o *mqengine.Options) (err error) {
	o.TLSOff = o.TLSOff || f.tls == tlsOff
	o.MemberTLS, err = f.memberTLS(o.Name, o.Logger)
	return err
}

// ProtectAsBefore sets the options for a start without the cluster file, so that a member admits the same channels as
// at its last start. It does nothing for every other queue manager.
func ProtectAsBefore(data string, o *mqengine.Options) error {
	last := readStart(memberDir(data, o.Name))
	if last.Path == "" {
		return nil
	}
	file, err := Read(last.Path)
	switch {
	case err == nil:
		return file.protectChannels(o)
	case last.HasTLS:
		return fmt.Errorf("%s needs its cluster file for the TLS of its channels: %w; use situationd cluster start", o.Name, err)
	}
	return nil
}

// memberKeys follows the certificates and the list of members, so that a renewal and a new member need no restart.
// While a file is wrong, its last good content applies.
type memberKeys struct {
	qmgr   string
	logger hclog.Logger

	mu    sync.Mutex
	file  *File
	certs *certificates
	texts []byte // the files' contents at the last look
	keys  *mqengine.MemberKeys
}

func (k *memberKeys) current() *mqengine.MemberKeys {
	k.mu.Lock()
	defer k.mu.Unlock()
	var texts []byte
	own, authorities := k.file.keyFiles(k.qmgr)
	for _, path := range []string{k.file.path, own, authorities} {
		text, _ := lastgood.Read(path) // reload reports the error
		texts = append(texts, text...)
	}
	if k.keys == nil || !bytes.Equal(texts, k.texts) {
		k.texts = texts
		k.reload()
	}
	return k.keys
}

func (k *memberKeys) reload() {
	if file, err := Read(k.file.path); err == nil {
		k.file = file
	} else {
		k.logger.Warn("the channels keep the previous list of members", "qmgr", k.qmgr, "error", err)
	}
	if certs, err := k.file.readCertificates(k.qmgr); err == nil {
		k.certs = certs
	} else {
		k.logger.Warn("the channels keep the previous certificates", "qmgr", k.qmgr, "error", err)
	}
	file, roots := k.file, k.certs.roots
	k.keys = &mqengine.MemberKeys{Own: k.certs.own, Verify: func(chain []*x509.Certificate, at time.Time) error {
		return file.verifyMember(chain, roots, at)
	}}
}
