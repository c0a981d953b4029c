package webconfig

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/situationd/situationd/internal/util/filework"
	"github.com/situationd/situationd/internal/util/lastgood"
	"github.com/situationd/situationd/internal/util/yamlfile"
)

// Options configure a File.
type Options struct {
	Path string
	// Copy stores the last good version across restarts. It may be empty.
	Copy lastgood.Copy
	// NeedsLogin makes an empty file an error, even without a previous version.
	NeedsLogin bool
	// ForAMQP marks the file of an AMQP port, where each client needs a password or a verified certificate.
	ForAMQP bool
	// ForREST marks the file of a REST API, which needs those too.
	ForREST bool
	// Port describes the port for Shortfall.
	Port Port
}

// File is a web configuration file. While the file on disk is invalid, its last good version applies.
// A nil File represents a port without a web configuration.
type File struct {
	opt     Options
	usesTLS bool // decided by Open, because a listener cannot change its protocol
	logins  *logins

	reading  filework.Task
	loaded   atomic.Pointer[version]   // for logins, which must not wait for a disk that hangs
	lookedAt atomic.Pointer[time.Time] // see IsRevoked

	mu        sync.Mutex // held while files are read or written
	current   *settings  // nil if there has never been a good version
	text      []byte     // the file content from which current was parsed
	unsaved   bool       // text may not have been written to the copy yet
	saves     bool       // Save has been called
	revoked   bool       // a version after current had no login for the AMQP or REST port
	isCleared bool       // that version had keys, so it was an edit and no emptied file
	problems  []yamlfile.Problem
	sources   sources
}

// version is the result of a load.
type version struct {
	current   *settings
	revoked   bool
	isCleared bool
	problems  []yamlfile.Problem
}

// Open reads a file and its certificates, and writes nothing. If the file is invalid, Open uses the saved copy.
// If that is unusable too, Open returns an error, and only Problems may be called on the File.
func Open(o Options) (*File, error) {
	f := &File{opt: o, usesTLS: true, logins: newLogins()}
	if text := o.Copy.Load(); text != nil {
		if r := read(o.Path, text); r.failed() {
			f.opt.NeedsLogin = true // the damaged copy may have required a login
		} else {
			f.current, f.text = r.settings, text
		}
	}
	f.load()
	if f.current == nil {
		return f, yamlfile.AsError(f.problems)
	}
	f.usesTLS = f.current.tls.IsEnabled()
	return f, nil
}

// load reads the file, and makes it the current version if it is valid.
func (f *File) load() {
	defer func() { f.loaded.Store(&version{f.current, f.revoked, f.isCleared, f.problems}) }()
	f.sources = sources{}
	if data, err := f.sources.read(f.opt.Path); err != nil {
		f.problems = []yamlfile.Problem{lastgood.Unreadable(f.opt.Path, err)}
	} else if r := f.judge(data); !yamlfile.HasErrors(f.problems) {
		f.current = r.settings
		f.text = data
		f.unsaved = true
		f.revoked, f.isCleared = false, false
		return
	}
	if f.current != nil && f.current.tls.IsEnabled() { // pick up renewed certificates even while the file is invalid
		r := read(f.opt.Path, f.text)
		r.loadCertificates(f.sources)
		if !r.failed() {
			f.current = r.settings
		}
	}
}

// judge parses and validates a new version of the file, and sets f.problems and f.revoked.
func (f *File) judge(data []byte) *reader {
	r := read(f.opt.Path, data)
	before := f.current
	if (f.opt.ForAMQP || f.opt.ForREST) && !r.failed() {
		f.revoked = f.revoked || !r.hasLogin()
		f.isCleared = f.isCleared || (!r.hasLogin() && len(r.top) > 0)
		if f.opt.ForAMQP {
			r.checkForAMQP()
		} else if !r.hasLogin() && !r.empty {
			r.failForNoLogin()
		}
		if before != nil {
			before = before.withoutRevoked(r.settings)
		}
	}
	if before != nil {
		r.compare(before, f.usesTLS, f.opt.Copy)
	}
	r.checkEmpty(f.opt.NeedsLogin)
	r.loadCertificates(f.sources)
	f.problems = r.Problems()
	if !r.failed() {
		f.problems = append(f.problems, lastgood.CheckCut(f.opt.Path, data, f.text)...)
	}
	return r
}

// inForce returns the current settings.
func (f *File) inForce() *settings { return f.newest().current }

// newest first reloads the files if they have changed, so that a new user or certificate takes effect at once.
func (f *File) newest() *version {
	f.reading.Run(f.reloadIfChanged)
	return f.loaded.Load()
}

func (f *File) reloadIfChanged() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.sources.changed() {
		f.load()
		if f.saves {
			_ = f.save() // the next Save tries again, and returns the error
		}
	}
}

// Save writes the current version to the copy. After the first call, each new version is saved as soon as it is loaded.
func (f *File) Save() error {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.saves = true
	return f.save()
}

func (f *File) save() (err error) {
	if f.unsaved {
		err = f.opt.Copy.Save(f.text)
		f.unsaved = err != nil
	}
	return err
}

// Problems returns the errors and warnings of the file as it is now. The caller must not change them.
func (f *File) Problems() []yamlfile.Problem {
	if f == nil {
		return nil
	}
	return f.newest().problems
}

// Err returns the errors of the file as it is now, or nil.
func (f *File) Err() error { return yamlfile.AsError(f.Problems()) }

// UsesTLS reports whether the port speaks HTTPS.
func (f *File) UsesTLS() bool { return f != nil && f.usesTLS }

// AwaitsRestart reports whether the file has gained TLS since Open.
func (f *File) AwaitsRestart() bool { return f != nil && !f.usesTLS && f.inForce().tls.IsEnabled() }

// LacksCertificate reports whether the port refuses all clients, because it has never had a usable certificate.
func (f *File) LacksCertificate() bool { return f.UsesTLS() && f.inForce().server == nil }
