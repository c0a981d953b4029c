package yamlfile

import "slices"

// keysIn returns the keys of one section of the file.
func (k *Kind) keysIn(section string) []Key {
	var out []Key
	for _, key := range k.Keys {
		if key.Place == section {
			out = append(out, key)
		}
	}
	return out
}

// sectionsWith returns the sections in which a key is valid.
func (k *Kind) sectionsWith(name string) []string {
	var out []string
	for _, key := range k.Keys {
		if key.Name == name && !key.Later {
			out = append(out, key.Place)
		}
	}
	return out
}

// hasKey reports whether any section has a key of this name.
func (k *Kind) hasKey(name string) bool {
	return slices.ContainsFunc(k.Keys, func(key Key) bool { return key.Name == name })
}
