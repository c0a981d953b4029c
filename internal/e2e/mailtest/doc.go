// Package mailtest tests the routes and templates of the shipped alertmanager.yml. It has only tests.
//
// By default they render the templates with text/template. With the build tag integration, a real Alertmanager
// sends the same texts to local mocks of a mail server and of the other receivers.
package mailtest
