package formula

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// ArgumentRole is the way in which a program reads one of its arguments.
type ArgumentRole int

// The roles of arguments.
const (
	Operand   ArgumentRole = iota // data, unless it looks like an option
	Parameter                     // always data: $1 of a shell's script, or the variable of awk -v
	Code                          // a script, or an option of its interpreter
)

var (
	shellName       = regexp.MustCompile(`^(a|r?ba|da|r?k|mk|lk|ok|pdk|z|c|tc|fi|ya|po|hu)?sh$`)
	interpreterName = regexp.MustCompile(`^((platform-)?python|pypy|perl|j?ruby|node(js)?|php|lua(jit)?|[gmn]?awk|sed|tclsh|expect|rscript|groovy)$`)
	// joinerName matches the programs that may read any argument as code.
	joinerName = regexp.MustCompile(`^((auto|p|parallel-)?ssh|rsh|mosh|plink|pdsh|clush|sg|tmux|watch|parallel|eval|cmd|pwsh|powershell|deno|bun|psql|mysql|mariadb|sqlite|sqlplus)$`)
	// launcherName matches the programs that pass the value of commandOption to a shell.
	launcherName  = regexp.MustCompile(`^(su|runuser|flock|script)$`)
	commandOption = regexp.MustCompile(`^(-[a-z]*c|--(session-)?command)`)
	// shellOption matches the options with which sudo and env read the rest as a command line.
	shellOption = regexp.MustCompile(`^(sudo (-[A-Za-z]*[is]|--login|--shell)$|env (-[a-z]*S|--split-string))`)
	codeOption  = regexp.MustCompile(`^(-[A-Za-z]*[ceEpr]$|-[eE]|--(eval|print|command|expression|source))`)
	valueOption = regexp.MustCompile(`^([-+][a-z]*[oO]|-[FIWXv]|--(rcfile|init-file|assign|field-separator))$`)
)

// ArgumentRoles returns the role of each word of a command, before substitution. An interpreter counts at any position,
// because sudo, timeout, docker exec and many others may stand before it. A doubtful argument counts as Code.
func ArgumentRoles(args []string) []ArgumentRole {
	roles := make([]ArgumentRole, len(args))
	mark := func(from, to int, role ArgumentRole) {
		for i := from; i < min(to, len(args)); i++ {
			roles[i] = role
		}
	}
	inLauncher := false
	for i := 0; i < len(args); i++ {
		name, rest := programName(args[i]), args[i+1:]
		startsShell := func(option string) bool { return shellOption.MatchString(name + " " + option) }
		isPowerShellFile := (name == "pwsh" || name == "powershell") && slices.ContainsFunc(rest, func(a string) bool { return strings.EqualFold(a, "-File") })
		// A bare word such as node1 before a value is more likely a host than a program.
		isMereWord := i > 0 && !strings.Contains(args[i], "/") && name == "node" && len(rest) > 0 && !strings.HasPrefix(rest[0], "-")
		switch {
		case isMereWord:
		case joinerName.MatchString(name) && !isPowerShellFile, slices.ContainsFunc(rest[:ownOptions(rest)], startsShell):
			mark(i+1, len(args), Code)
			return roles
		case shellName.MatchString(name), interpreterName.MatchString(name), isPowerShellFile:
			script := i + 1 + scriptIndex(rest)
			mark(i+1, script+1, Code)
			for j := i + 2; j < min(script, len(args)); j++ {
				if strings.HasSuffix(name, "awk") && args[j-1] == "-v" {
					roles[j] = Parameter
				}
			}
			if shellName.MatchString(name) && slices.ContainsFunc(rest[:script-i-1], commandOption.MatchString) {
				mark(script+1, len(args), Parameter)
			}
			i = afterScript(args, script)
		case launcherName.MatchString(name):
			inLauncher = true
		case inLauncher && commandOption.MatchString(args[i]), isUnknownScript(args[i:]):
			mark(i, i+2, Code)
			i = afterScript(args, i+1)
		}
	}
	return roles
}

// programName returns the name of a program without its folder and version, as in python for /usr/bin/python3.12.
func programName(word string) string {
	if strings.Contains(word, "://") {
		return ""
	}
	name := strings.ToLower(path.Base(strings.ReplaceAll(word, `\`, "/")))
	return strings.TrimRight(strings.TrimSuffix(name, ".exe"), "0123456789.-")
}

// ownOptions returns the number of arguments before the command that sudo or env runs. Each option may have a value.
func ownOptions(args []string) int {
	for i, arg := range args {
		if !strings.HasPrefix(arg, "-") && (i == 0 || !strings.HasPrefix(args[i-1], "-") || strings.Contains(arg, "/")) {
			return i
		}
	}
	return len(args)
}

// scriptIndex returns the index of the last script among an interpreter's arguments, or their number without one.
func scriptIndex(args []string) int {
	script := len(args)
	for i, arg := range args {
		isOption := strings.HasPrefix(arg, "-") || strings.HasPrefix(arg, "+")
		switch {
		case !isOption && i == 0:
			return 0 // all further options belong to the script
		case codeOption.MatchString(arg):
			script = len(args)
		case !isOption && script == len(args) && !valueOption.MatchString(args[i-1]):
			script = i
		}
	}
	return script
}

// afterScript skips the name that a shell's script gets as $0, as in sh -c SCRIPT sh, because it starts no program.
func afterScript(args []string, script int) int {
	if script+1 < len(args) && shellName.MatchString(programName(args[script+1])) && !slices.ContainsFunc(args[script+2:], commandOption.MatchString) {
		return script + 1
	}
	return script
}

// isUnknownScript reports whether the arguments begin like the script of a shell with a name that is not listed here.
func isUnknownScript(args []string) bool {
	return len(args) > 1 && slices.Contains([]string{"-c", "-ec", "-lc", "--command", "--eval"}, args[0]) && strings.ContainsAny(args[1], " \n")
}

// CodeArguments reports for each word of a command whether a shell or an interpreter may read it as code.
func CodeArguments(command []string) (isCode []bool) {
	for _, role := range ArgumentRoles(command) {
		isCode = append(isCode, role == Code)
	}
	return isCode
}
