package probe

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/situationd/situationd/situations/sample"
)

// maxComm is how many bytes of a program's name the kernel keeps.
const maxComm = 15

// processNames returns the names of a process, from the kernel's name for it and its command line.
func processNames(comm string, args []string) sample.Process {
	p := sample.Process{Name: filepath.Base(args[0]), Command: strings.Join(args, " ")}
	if comm == "" || strings.HasPrefix(p.Name, comm) {
		p.Script = scriptOf(args)
		return p
	}
	// The kernel names a script with #! after its file, and starts the command line with the interpreter.
	for _, arg := range args[1:min(len(args), 3)] {
		if file := filepath.Base(arg); file == comm || (len(comm) == maxComm && strings.HasPrefix(file, comm)) {
			p.Name, p.Script = comm, file
			return p
		}
	}
	// The program has renamed its thread or rewritten its command line.
	title, _, _ := strings.Cut(args[0], " ")
	p.Name = comm
	p.Title = strings.Trim(filepath.Base(title), "-:")
	p.Script = scriptOf(args)
	return p
}

// interpreter describes the options that stand between an interpreter and its script.
type interpreter struct {
	withValue []string // the next argument belongs to the option
	inline    string   // the letters of options such as -c, whose argument is code instead of a file name
}

func interpreterOf(program string) (interpreter, bool) {
	switch strings.TrimRight(filepath.Base(program), "0123456789.") {
	case "sh", "ash", "bash", "dash", "ksh", "mksh", "zsh", "csh", "tcsh":
		return interpreter{withValue: []string{"-o", "-O", "-eo", "-euo", "--rcfile"}, inline: "cs"}, true
	case "python", "pypy", "platform-python":
		return interpreter{withValue: []string{"-W", "-X"}, inline: "c"}, true
	case "perl", "ruby", "node", "nodejs", "lua":
		return interpreter{withValue: []string{"-I", "-r", "--require", "--import"}, inline: "e"}, true
	case "php":
		return interpreter{withValue: []string{"-c", "-d"}, inline: "r"}, true
	case "java":
		return interpreter{withValue: []string{"-cp", "-classpath", "--class-path", "-p", "--module-path", "--add-modules", "--add-opens", "--add-exports"}}, true
	case "dotnet", "mono", "pwsh", "rexx", "tclsh":
		return interpreter{}, true
	}
	return interpreter{}, false
}

// scriptOf returns the file name of the script, or the module, jar or class, that an interpreter runs.
// It returns "" for other programs: an editor with a script open does not run it.
func scriptOf(args []string) string {
	in, ok := interpreterOf(args[0])
	for i := 1; ok && i < len(args); i++ {
		switch arg := args[i]; {
		case slices.Contains(in.withValue, arg):
			i++
		case len(arg) > 1 && len(arg) <= 4 && arg[0] == '-' && arg[1] != '-' && strings.ContainsAny(arg[len(arg)-1:], in.inline), arg == "-":
			return ""
		case arg != "" && arg[0] != '-' && arg[0] != '@':
			return filepath.Base(arg)
		}
	}
	return ""
}
