// Package yamlfile reads the project's YAML files: rules, rule tests, the configuration file and others. It is
// strict, because a misread file would switch a rule off or act on the wrong queue. Unknown keys
// and values of the wrong type are errors, and so is any text that YAML would misread. Each problem
// has its line and column, and the fix if one is known. No problem repeats a line that may hold a secret.
//
// A scanner looks for common mistakes first, since the errors of the YAML parser
// name a line at best. Then gopkg.in/yaml.v3 parses the text into nodes, and the
// methods of Document read values from them. The package opens no files and
// starts no goroutines.
package yamlfile
