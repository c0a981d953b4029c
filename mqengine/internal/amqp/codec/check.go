package codec

import "unicode/utf8"

// MaxDepth limits the nesting of lists, maps, arrays and described values.
const MaxDepth = 64

// maxEmptyElements limits an array whose elements take no bytes. Its reader would have to allocate them all.
const maxEmptyElements = 1024

// Next checks the first value in b, and returns it with the bytes behind it.
func Next(b []byte) (v Value, rest []byte, err *Error) {
	if rest, err = checkValue(b, 0); err != nil {
		return nil, nil, err
	}
	return b[:len(b)-len(rest)], rest, nil
}

func cutOff() *Error { return Errorf(DecodeError, "a value is cut off") }

func checkValue(b []byte, depth int) (rest []byte, err *Error) {
	code, rest, depth, err := checkConstructor(b, depth)
	if err != nil {
		return nil, err
	}
	return checkData(code, rest, depth)
}

// checkConstructor skips the descriptors, each of which adds to the depth, and returns the format code behind them.
func checkConstructor(b []byte, depth int) (code byte, rest []byte, inner int, err *Error) {
	for ; depth <= MaxDepth; depth++ {
		switch {
		case len(b) == 0:
			return 0, nil, 0, cutOff()
		case kinds[b[0]] == kindInvalid:
			return 0, nil, 0, Errorf(DecodeError, "%#02x is not the code of a type", b[0])
		case b[0] != codeDescribed:
			return b[0], b[1:], depth, nil
		}
		if b, err = checkValue(b[1:], depth+1); err != nil {
			return 0, nil, 0, err
		}
	}
	return 0, nil, 0, Errorf(DecodeError, "values are nested more than %d deep", MaxDepth)
}

func checkData(code byte, b []byte, depth int) (rest []byte, err *Error) {
	data, rest, ok := cutData(code, b)
	switch {
	case !ok:
		return nil, cutOff()
	case kinds[code] == KindString && !utf8.Valid(data):
		return nil, Errorf(DecodeError, "a string is not UTF-8")
	case code >= codeList:
		return rest, checkItems(code, data, depth+1)
	}
	return rest, nil
}

// checkItems checks the count and the items of a list, a map or an array.
func checkItems(code byte, data []byte, depth int) (err *Error) {
	width := sizeWidth(code)
	if len(data) < width {
		return cutOff()
	}
	count, rest := bigEndian(data[:width]), data[width:]
	switch {
	case kinds[code] == KindMap && count%2 != 0:
		return Errorf(DecodeError, "a map has a key without a value")
	case kinds[code] == KindArray:
		rest, err = checkElements(count, rest, depth)
	default:
		for ; count > 0 && err == nil; count-- {
			rest, err = checkValue(rest, depth)
		}
	}
	if err == nil && len(rest) > 0 {
		return Errorf(DecodeError, "a list, a map or an array is longer than its items")
	}
	return err
}

func checkElements(count uint64, b []byte, depth int) (rest []byte, err *Error) {
	if count == 0 && len(b) == 0 {
		return nil, nil // some clients leave out the constructor of an empty array
	}
	code, rest, depth, err := checkConstructor(b, depth)
	if err == nil && code <= codeList0 {
		if count > maxEmptyElements {
			return nil, Errorf(DecodeError, "an array has more than %d empty elements", maxEmptyElements)
		}
		return rest, nil
	}
	for ; count > 0 && err == nil; count-- {
		rest, err = checkData(code, rest, depth)
	}
	return rest, err
}
