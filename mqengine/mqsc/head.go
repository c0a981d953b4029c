package mqsc

// ParseHead parses the verb, object type and name of a command. For the rest, it checks only that the text is
// a single command. Use it for queue managers that have attributes unknown to this package.
func ParseHead(text string) (*Command, *Error) {
	p := &parser{text: plainBlanks(text)}
	if len(text) > MaxCommand {
		return nil, &Error{ID: idLength, Text: tooLong, Segment: clip(text)}
	}
	items, err := p.items()
	if err != nil {
		return nil, err
	}
	if len(items) == 0 {
		return nil, p.missing(verbs(), "The command is blank")
	}
	c := &Command{Verb: canonicalVerb(items[0].key.text), Text: text}
	if len(items) == 1 || items[0].paren {
		return nil, p.missing(nounsOf(c.Verb), "%s needs the type of an object", clip(c.Verb))
	}
	noun := items[1]
	c.Noun = canonicalNoun(noun.key.text)
	if len(noun.args) > 1 {
		return nil, p.fail(idName, noun.args[1], "%s %s takes one name", c.Verb, c.Noun)
	}
	if len(noun.args) == 1 {
		c.Name = noun.args[0].text
	}
	return c, nil
}
