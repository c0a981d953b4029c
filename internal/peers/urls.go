package peers

import "net/http"

// URLPeer is a peer that the configuration file names by its url.
type URLPeer struct {
	URL    string
	QMgr   string // the name in the peer's last answer; "" before its first
	Client *http.Client
}

// URLs lists the peers that are not from a members file. It sends no request.
func (c *Client) URLs() []URLPeer {
	if c == nil {
		return nil
	}
	out := make([]URLPeer, len(c.peers))
	for i, p := range c.peers {
		out[i] = URLPeer{URL: p.url, QMgr: p.lastPoll().qmgr, Client: p.http}
	}
	return out
}
