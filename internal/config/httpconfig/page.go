package httpconfig

import (
	"mime"
	"net/http"
)

// IsPage reports whether a response is an HTML page, such as the login of a proxy. An empty response is no page,
// because a proxy may add a default content type to it.
func IsPage(resp *http.Response) bool {
	mediaType, _, err := mime.ParseMediaType(resp.Header.Get("Content-Type"))
	return err == nil && mediaType == "text/html" && resp.ContentLength != 0
}
