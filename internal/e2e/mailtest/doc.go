// Package mailtest tests the routes and mail templates of the shipped alertmanager.yml. It has only tests.
//
// By default they render the templates with text/template. With the build tag integration, a real Alertmanager
// sends the same mails to an SMTP server of the test.
package mailtest
