version: 1
situation: []
