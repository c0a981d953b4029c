package config

import (
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"
)

func (l *loader) http(n *yaml.Node) {
	h := &HTTP{}
	var proxy, operators *yaml.Node
	clientMetrics := true
	l.mapping(n, placeHTTP,
		key{"listen", func(v *yaml.Node) { l.address(v, "listen", "127.0.0.1:9420", &h.Listen) }},
		key{"web_config", func(v *yaml.Node) {
			if v.Kind == yaml.ScalarNode && v.Value == "" {
				return // the empty string is the documented value for none
			}
			l.watchedFile("web_config", &h.WebConfig)(v)
		}},
		key{"tls", l.tlsOff(&h.TLSOff)},
		key{"operators", func(v *yaml.Node) { operators = v; l.operators(v, h) }},
		key{"external_url", func(v *yaml.Node) {
			if address, ok := l.httpURL(v, "external_url"); ok {
				h.ExternalURL, _ = url.Parse(address + "/") // httpURL has validated it
			}
		}},
		key{"client_metrics", l.boolean("client_metrics", &clientMetrics)},
		key{"proxy", func(v *yaml.Node) { proxy = v; l.proxy(v, h) }},
	)
	h.NoClientMetrics = !clientMetrics
	l.cfg.HTTP = h
	if h.Listen == "" && n.Kind == yaml.MappingNode && !l.failed() {
		l.errorf(n, "missing", `write listen: "127.0.0.1:9420"`, "http has no listen address")
	}
	if h.Proxy != nil && h.ExternalURL == nil && !l.failed() {
		l.errorf(proxy, "missing", "write external_url: https://mq.example.com/", "http.proxy needs external_url: the daemon accepts a browser's changes only from that address")
	}
	if len(h.Operators) > 0 && h.WebConfig == "" && h.Proxy == nil && !l.failed() {
		l.warnf(operators, "nobody", "name a web_config with users, or a proxy", "no user can log in on the port, so http.operators has no effect")
	}
}

// tlsOff reads the key tls. Its only value is off, because certificates turn TLS on.
func (l *loader) tlsOff(into *bool) func(*yaml.Node) {
	return func(n *yaml.Node) {
		value, ok := l.text(n, "tls")
		*into = strings.EqualFold(value, "off")
		if ok && !*into {
			l.errorf(n, "value", "remove the key; tls_server_config in a web configuration turns TLS on", "the key tls accepts only the value off here, not %s", value)
		}
	}
}

// operators reads the users and groups that may make changes.
func (l *loader) operators(n *yaml.Node, h *HTTP) {
	l.list(n, "operators", func(item *yaml.Node) {
		name, ok := l.text(item, "an operator")
		switch {
		case !ok:
		case strings.TrimPrefix(name, "group:") == "":
			l.errorf(item, "value", "write group:mqops", "an operator must be a user, or group:NAME, not %s", name)
		case slices.Contains(h.Operators, name):
			l.errorf(item, "twice", "", "%s is listed twice", name)
		default:
			h.Operators = append(h.Operators, name)
		}
	})
}

func (l *loader) proxy(n *yaml.Node, h *HTTP) {
	p := &Proxy{UserHeader: "X-Forwarded-User"}
	l.mapping(n, placeProxy,
		key{"from", func(v *yaml.Node) {
			l.list(v, "from", func(item *yaml.Node) {
				if prefix, ok := l.network(item); ok {
					p.From = append(p.From, prefix)
				}
			})
		}},
		key{"user_header", func(v *yaml.Node) { l.header(v, "user_header", &p.UserHeader) }},
		key{"groups_header", func(v *yaml.Node) { l.header(v, "groups_header", &p.GroupsHeader) }},
	)
	if len(p.From) == 0 && n.Kind == yaml.MappingNode && !l.failed() {
		l.errorf(n, "missing", "write from: [10.0.0.5]", "http.proxy lacks the key from, which lists the addresses of the proxy")
	}
	if slices.ContainsFunc(p.From, func(f netip.Prefix) bool { return f.Addr().IsLoopback() }) {
		l.warnf(n, "loopback", "run the proxy on another host, or limit who may log in to this host",
			"the proxy is on this host, so every user of this host can send the proxy's headers and pose as anybody; if web_config has users, the impostor also needs one of their passwords")
	}
	h.Proxy = p
}

// network reads an address, or a network such as 10.0.0.0/24.
func (l *loader) network(n *yaml.Node) (netip.Prefix, bool) {
	value, ok := l.text(n, "an address of the proxy")
	if !ok {
		return netip.Prefix{}, false
	}
	if ip, err := netip.ParseAddr(value); err == nil {
		return netip.PrefixFrom(ip.Unmap(), ip.Unmap().BitLen()), true
	}
	p, err := netip.ParsePrefix(value)
	if err != nil || p.Bits() == 0 {
		l.errorf(n, "address", "write 10.0.0.5 or 10.0.0.0/24", "the key from must list addresses or networks, not %s", value)
		return netip.Prefix{}, false
	}
	return p, true
}

func (l *loader) header(n *yaml.Node, what string, into *string) {
	name, ok := l.text(n, what)
	if !ok {
		return
	}
	if strings.ContainsFunc(name, func(r rune) bool { return r != '-' && (r < '0' || r > 'z' || r > '9' && r < 'A' || r > 'Z' && r < 'a') }) {
		l.errorf(n, "value", "write X-Forwarded-User", "%s must be the name of a header, not %s", what, name)
		return
	}
	*into = http.CanonicalHeaderKey(name)
}
