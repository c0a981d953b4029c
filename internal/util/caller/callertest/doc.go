// Package callertest makes connections that seem to come from another host or user.
package callertest
