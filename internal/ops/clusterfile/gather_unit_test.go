package clusterfile

import (
	"io/fs"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestBootRisk_NamesAUnitThatIsNotEnabled(t *testing.T) {
	t.Parallel()
	const systemd, wants = "run/systemd/system", "etc/systemd/system/multi-user.target.wants/"
	for _, tc := range []struct {
		name, dir string
		files     []string
		isRisk    bool
	}{
		{"only the daemon", systemDir, []string{systemd, wants + "situationd.service"}, true},
		{"another member", systemDir, []string{systemd, wants + "situationd-cluster@QM2.service"}, true},
		{"enabled", systemDir, []string{systemd, wants + "situationd-cluster@QM1.service"}, false},
		{"the unit of strmqm", systemDir, []string{systemd, wants + "situationd-qmgr@QM1.service"}, false},
		{"no systemd", systemDir, nil, false},
		{"a trial", "/home/me", []string{systemd}, false},
	} {
		root := fstest.MapFS{}
		for _, name := range tc.files {
			root[name] = &fstest.MapFile{Mode: fs.ModeDir}
		}
		w := &Watched{file: &File{path: filepath.Join(tc.dir, Name)}, member: &Member{Name: "QM1"}}
		risk := w.BootRisk(root)
		if (risk != nil) != tc.isRisk || (tc.isRisk && risk.Fix != "systemctl enable situationd-cluster@QM1") {
			t.Errorf("%s: got %+v", tc.name, risk)
		}
	}
}
