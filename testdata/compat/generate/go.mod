module example.com/situationd/generate

go 1.27.0

require golang.org/x/tools v0.54.0
