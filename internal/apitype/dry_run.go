package apitype

// DryRunPath is the route of a dry run.
const DryRunPath = "/-/reload/dry-run"

// Draft is a rule file that is not installed yet.
type Draft struct {
	Name string `json:"name"`
	Data []byte `json:"data"` // base64 in JSON
}

// DryRunRequest is the optional body of a dry run.
type DryRunRequest struct {
	Files []Draft `json:"files"`
}
