// Package call declares the requests that the AMQP listener makes of its queue manager.
//
// An AMQP session acknowledges messages one by one, and may have several transactions. So it labels each get and
// put with a part number, and settles parts of its unit of work while the others stay open. The MQI cannot express
// that, and these requests work only in-process. Each embeds the MQI's nearest request, which makes it an api.Request.
package call
