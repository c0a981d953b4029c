package packaging

import "embed"

// Files has the folder etc, and the drop-in systemd/ibm-mq.conf.
//
//go:embed etc systemd/ibm-mq.conf
var Files embed.FS
