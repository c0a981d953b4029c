// Package service decides whether the readers of one queue instance take its messages in time.
package service
