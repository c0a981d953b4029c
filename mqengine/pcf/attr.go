package pcf

// form is the PCF encoding of an attribute's value.
type form uint8

const (
	formNumber   form = iota // an integer, shown as digits or as a word
	formWord                 // an integer that stands for a word
	formFlag                 // 1 for KEYWORD, 0 for NOKEYWORD
	formBits                 // an integer whose bits stand for words
	formText                 // a string
	formTexts                // a list of strings
	formWords                // a list of integers that stand for words
	formPair                 // a list of two numbers: the short and the long average
	formReversed             // formPair with the long average first
)

// attr is one row: an MQSC keyword with its number in PCF.
type attr struct {
	keyword string
	id      int32
	form    form
	words   words
	width   int // length to which MQ pads a text with blanks
	// measured attributes are blank in MQSC and -1 in PCF while monitoring is off.
	measured bool
	// long values are encoded as 64-bit integers.
	long bool
}

// Lengths to which MQ pads texts.
const (
	nameWidth    = 48 // MQ_OBJECT_NAME_LENGTH
	channelWidth = 20 // MQ_CHANNEL_NAME_LENGTH
	descrWidth   = 64 // MQ_Q_DESC_LENGTH
	dateWidth    = 12 // MQ_DATE_LENGTH
	timeWidth    = 8  // MQ_TIME_LENGTH
)

func number(keyword string, id int32) attr { return attr{keyword: keyword, id: id} }

func numberOr(keyword string, id int32, w words) attr {
	return attr{keyword: keyword, id: id, words: w}
}

func counter(keyword string, id int32) attr { return attr{keyword: keyword, id: id, long: true} }

func measured(keyword string, id int32, f form) attr {
	return attr{keyword: keyword, id: id, form: f, measured: true}
}

func enum(keyword string, id int32, w words) attr {
	return attr{keyword: keyword, id: id, form: formWord, words: w}
}

func enums(keyword string, id int32, w words) attr {
	return attr{keyword: keyword, id: id, form: formWords, words: w}
}

func bits(keyword string, id int32, w words) attr {
	return attr{keyword: keyword, id: id, form: formBits, words: w}
}

func flag(keyword string, id int32) attr { return attr{keyword: keyword, id: id, form: formFlag} }

func text(keyword string, id int32, width int) attr {
	return attr{keyword: keyword, id: id, form: formText, width: width}
}

func name(keyword string, id int32) attr { return text(keyword, id, nameWidth) }
