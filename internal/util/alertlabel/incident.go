package alertlabel

// The annotations with an alert's whole incident. Of the alerts with one IncidentID, the one with the greatest IncidentAt
// has the newest text.
const (
	IncidentID   = "incident_id"
	IncidentText = "incident_text"
	IncidentAt   = "incident_at"
)

// Priority is the annotation by which a notification chooses its subject: the greatest text comes first.
const Priority = "incident_priority"
