package yamlfile

import "strings"

// Nearest returns the candidate that is most similar to a word, ignoring case. It returns "" if
// none is similar enough.
func Nearest(word string, candidates []string) string {
	word = strings.ToLower(word)
	best, bestDistance := "", 1+max(1, min(3, len(word)/3))
	for _, c := range candidates {
		lower := strings.ToLower(c)
		d := editDistance(word, lower)
		winsTie := d == bestDistance && best != "" && strings.HasPrefix(lower, word)
		if d < bestDistance || winsTie { // prefer "actions" over "act_on" for "action"
			best, bestDistance = c, d
		}
	}
	return best
}

// editDistance counts insertions, deletions, replacements and swaps of
// neighbours. Words beyond 64 characters are not compared.
func editDistance(a, b string) int {
	x, y := []rune(a), []rune(b)
	if len(x) > 64 || len(y) > 64 {
		return max(len(x), len(y))
	}
	var twoRowsBack, previousRow []int
	row := make([]int, len(y)+1)
	for j := range row {
		row[j] = j
	}
	for i := 1; i <= len(x); i++ {
		twoRowsBack, previousRow, row = previousRow, row, make([]int, len(y)+1)
		row[0] = i
		for j := 1; j <= len(y); j++ {
			cost := 1
			if x[i-1] == y[j-1] {
				cost = 0
			}
			row[j] = min(previousRow[j]+1, row[j-1]+1, previousRow[j-1]+cost)
			if i > 1 && j > 1 && x[i-1] == y[j-2] && x[i-2] == y[j-1] {
				row[j] = min(row[j], twoRowsBack[j-2]+1)
			}
		}
	}
	return row[len(y)]
}
