package proctest

import (
	"context"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

// maxCrawled limits the pages of one crawl. Filters and sort orders can be combined in many ways, so Crawl also
// visits each page only once per parameter value.
const maxCrawled = 2000

// lead is the number of bytes that a fault quotes before a broken wording. In the pattern, they would make it slow.
const lead = 40

var (
	linkPattern   = regexp.MustCompile(`<(?:a|link|script)\b[^>]*? (?:href|src)="([^"]*)"`)
	inlineMarkup  = regexp.MustCompile(`</?(?:a|b|bdi|code|span|time|wbr)\b[^>]*>`)
	otherMarkup   = regexp.MustCompile(`<[^>]*>`)
	brokenWording = regexp.MustCompile(`(?:\. +\.|[a-z0-9]\.\.(?: |$)|, *[,.]|: +[.,](?: |$)|\(\)|<nil>|<no value>|%!|\b0 of 0\b|\b1 (?:messages|readers|queues|instances|actions)\b|\b1 message wait\b)[^|]{0,40}`)
)

// Crawl follows every link of the console that can be reached from root, as a browser would. It returns the addresses
// that it visited, and one line for each dead link and each broken sentence. Links to other sites are not followed.
func Crawl(ctx context.Context, client *http.Client, root string) (visited, faults []string, err error) {
	start, err := url.Parse(root)
	if err != nil {
		return nil, nil, err
	}
	type link struct{ from, to *url.URL }
	seen := map[string]bool{}
	isNew(seen, start)
	for todo := []link{{start, start}}; len(todo) > 0; todo = todo[1:] {
		if len(visited) == maxCrawled {
			return visited, faults, fmt.Errorf("crawl %s: more than %d pages", root, maxCrawled)
		}
		l := todo[0]
		visited = append(visited, l.to.RequestURI())
		page, err := fetchPage(ctx, client, l.to)
		if err != nil {
			faults = append(faults, fmt.Sprintf("%s links to %s: %v", l.from.RequestURI(), l.to.RequestURI(), err))
			continue
		}
		if page != "" && l.to.Fragment != "" && !strings.Contains(page, ` id="`+html.EscapeString(l.to.Fragment)+`"`) {
			faults = append(faults, fmt.Sprintf("%s links to %s, which has no part #%s", l.from.RequestURI(), l.to.RequestURI(), l.to.Fragment))
		}
		text := html.UnescapeString(otherMarkup.ReplaceAllString(inlineMarkup.ReplaceAllString(page, ""), "|"))
		for _, at := range brokenWording.FindAllStringIndex(text, 3) {
			sentence := text[max(0, at[0]-lead):at[1]]
			faults = append(faults, fmt.Sprintf("%s has a broken sentence: %q", l.to.RequestURI(), sentence))
		}
		for _, m := range linkPattern.FindAllStringSubmatch(page, -1) {
			to, err := l.to.Parse(html.UnescapeString(m[1]))
			if err != nil {
				faults = append(faults, fmt.Sprintf("%s: %v", l.to.RequestURI(), err))
			} else if to.Host == start.Host && isNew(seen, to) {
				todo = append(todo, link{l.to, to})
			}
		}
	}
	return visited, faults, nil
}

// isNew reports whether an address has a path, a fragment or a parameter value that was not seen before.
func isNew(seen map[string]bool, u *url.URL) bool {
	keys := []string{u.Path}
	if u.Fragment != "main" { // every page has a link that skips to its content
		keys = append(keys, u.Path+"#"+u.Fragment)
	}
	values := u.Query()
	for name := range values {
		keys = append(keys, u.Path+"?"+values.Get("queue")+"&"+name+"="+values.Get(name))
	}
	before := len(seen)
	for _, key := range keys {
		seen[key] = true
	}
	return len(seen) > before
}

// fetchPage returns a page's HTML, or "" for another kind of content.
func fetchPage(ctx context.Context, client *http.Client, u *url.URL) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), http.NoBody)
	if err != nil {
		return "", err
	}
	req.Header.Set("Accept", "text/html")
	answer, err := client.Do(req)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	switch {
	case err != nil:
		return "", err
	case answer.StatusCode != http.StatusOK:
		return "", fmt.Errorf("status %s", answer.Status)
	case !strings.HasPrefix(answer.Header.Get("Content-Type"), "text/html"):
		return "", nil
	}
	return string(body), nil
}
