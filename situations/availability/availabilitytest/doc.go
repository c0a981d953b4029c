// Package availabilitytest has a short notation for the samples of one instance, for tables of tests.
package availabilitytest
