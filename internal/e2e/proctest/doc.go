// Package proctest helps tests run the program as its users do. Only tests import it.
//
// It builds the program and runs queue managers as processes that can be killed and restarted. It puts proxies
// between them that can break their connections. It can also stop a process before each write, sync or exec, so
// that a test can kill it at that point.
//
// Program owns the executable, QMgr its process and the goroutine that waits for it, Proxy the goroutines of its
// connections, and SpawnIntercepted the goroutine that replies to the kernel. The test's cleanup ends all of them.
package proctest
