// Package schema describes rule files, rule-test files and configuration files as JSON
// Schemas (draft-07), for editors that complete and check YAML.
//
// The schemas are built from the same key tables that drive the loaders. A place is a kind of YAML mapping in
// those tables, such as "a situation". values.go maps the tables' type descriptions ("duration", "name,
// pattern or list") to schema fragments. shapes.go has the constraints between the keys of a place. A schema
// checks only the form of a value. Only "situationd check" can check that a formula compiles, that a file
// exists, or that two rules do not conflict.
//
// The package is pure: no goroutines, no I/O.
package schema
