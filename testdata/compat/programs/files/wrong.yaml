version: 3
situation: []
