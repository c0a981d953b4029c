package apitype

import (
	"time"
)

// DoctorTimeout limits one run of the checks, which wait for the connection and then for the repositories.
const DoctorTimeout = 2 * time.Minute

// DoctorDiskPath is the route that tests whether the daemon's disk hangs.
const DoctorDiskPath = "/api/v1/doctor/disk"

// Examination is the answer of /api/v1/doctor.
type Examination struct {
	// User is the user of the daemon's process.
	User     string  `json:"user"`
	Findings []Check `json:"findings"`
}
