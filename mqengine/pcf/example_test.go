package pcf_test

import (
	"fmt"

	"github.com/situationd/situationd/mqengine/mqsc"
	"github.com/situationd/situationd/mqengine/pcf"
)

// A program inquires about a queue with an MQSC command, and a queue manager answers. In real use the request
// goes to SYSTEM.ADMIN.COMMAND.QUEUE with the format MQADMIN, and the responses arrive on the reply queue.
func Example() {
	cmd, bad := mqsc.Parse("DISPLAY QLOCAL(ORDERS) CURDEPTH PUT")
	if bad != nil {
		fmt.Println(bad.Text)
		return
	}
	request, err := pcf.Inquiry(cmd)
	if err != nil {
		fmt.Println(err)
		return
	}
	sent, err := pcf.Decode(request.Append(nil), pcf.EncodingNative)
	if err != nil {
		fmt.Println(err)
		return
	}

	var answer pcf.Answer
	found := mqsc.Result{Responses: []mqsc.Response{{ID: "AMQ8409I", Fields: []mqsc.Field{
		{Key: "QUEUE", Values: []string{"ORDERS"}}, {Key: "CURDEPTH", Values: []string{"12"}}, {Key: "PUT", Values: []string{"DISABLED"}},
	}}}}
	for _, response := range pcf.Responses(sent, found) {
		if _, err := answer.Add(&response); err != nil {
			fmt.Println(err)
		}
	}
	for _, r := range answer.Result().Responses {
		fmt.Println(r.Line())
	}
	// Output: AMQ8409I: Display Queue details.   QUEUE(ORDERS)   CURDEPTH(12)   PUT(DISABLED)
}
