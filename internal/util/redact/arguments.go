package redact

import (
	"encoding/base64"
	"regexp"
	"slices"
	"strings"
)

var (
	// argumentPart matches a word of an argument, with the : or = before it.
	argumentPart = regexp.MustCompile(`[:=]?[^\s"':=;&|(){}$]+`)
	ordinaryWord = regexp.MustCompile(`^[A-Z]?[a-z]{1,12}[.,]?$`)
	longOption   = regexp.MustCompile(`^--[a-z-]+$`)
	anyAddress   = regexp.MustCompile(`\w+://[^\s"]*`)
)

// Arguments hides a program's arguments where its output repeats them, because any of them may be a secret. It also
// hides their parts, except the ordinary words of a script or a sentence. Addresses are left to Echo.
func Arguments(output string, args []string) string {
	var secrets []string
	for _, arg := range args {
		arg = anyAddress.ReplaceAllString(arg, "")
		secrets = append(secrets, arg)
		if strings.Contains(arg, ":") {
			secrets = append(secrets, base64.StdEncoding.EncodeToString([]byte(arg))) // curl -v prints a login so
		}
		for _, part := range argumentPart.FindAllString(arg, -1) {
			if !ordinaryWord.MatchString(part) {
				secrets = append(secrets, strings.TrimLeft(part, ":="))
			}
		}
		if len(arg) > 2 && arg[0] == '-' && arg[1] != '-' {
			secrets = append(secrets, arg[2:]) // -pPASSWORD
		}
	}
	slices.SortFunc(secrets, func(a, b string) int { return len(b) - len(a) })
	for _, secret := range secrets {
		if len(secret) >= shortestSecret && !longOption.MatchString(secret) {
			output = strings.ReplaceAll(output, secret, Hidden)
		}
	}
	return output
}
