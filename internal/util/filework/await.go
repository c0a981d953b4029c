package filework

import "context"

// Await waits for a write until ctx ends, and then returns the cause of that. It calls ended once, after the write.
// isLate is set if the write has succeeded although Await has failed, so that the caller can undo it.
func Await(ctx context.Context, write func() error, ended func(isLate bool)) error {
	if ctx.Err() != nil {
		ended(false)
		return context.Cause(ctx)
	}
	result, abandoned := make(chan error), make(chan struct{})
	go func() {
		err := write()
		select {
		case result <- err:
		case <-abandoned:
			ended(err == nil)
		}
	}()
	select {
	case err := <-result:
		ended(false)
		return err
	case <-ctx.Done():
		close(abandoned)
		return context.Cause(ctx)
	}
}
