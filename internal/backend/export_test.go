package backend

// CloseLink disconnects a Link, as the end of Run does.
var CloseLink = (*Link).close
