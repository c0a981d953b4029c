package qmgr

import (
	"fmt"
	"strings"

	"github.com/situationd/situationd/mqengine/mqi"
	"github.com/situationd/situationd/mqengine/object"
)

// defaultDynamicName is used when the open of a model queue specifies no DynamicQName.
const defaultDynamicName = "AMQ.*"

func dynamicName(asked string) string {
	if asked == "" {
		return defaultDynamicName
	}
	return asked
}

// makeDynamic creates a queue from a model queue. A trailing * in name is replaced with a unique suffix.
func (ds *definitions) makeDynamic(fx *Effects, model *object.Object, name string) (*queue, mqi.Reason) {
	if prefix, ok := strings.CutSuffix(name, "*"); ok {
		if len(prefix) > 33 {
			return nil, mqi.MQRC_DYNAMIC_Q_NAME_ERROR
		}
		ds.catalog.ids.counter++
		name = fmt.Sprintf("%s%015X", prefix, ds.catalog.ids.counter&(1<<60-1))
	}
	if object.CheckQueueName(name) != nil {
		return nil, mqi.MQRC_DYNAMIC_Q_NAME_ERROR
	}
	if ds.catalog.queues[name] != nil {
		return nil, mqi.MQRC_OBJECT_ALREADY_EXISTS
	}
	o, err := dynamicObject(model, name)
	if err != nil {
		return nil, mqi.MQRC_DYNAMIC_Q_NAME_ERROR
	}
	o.SetTimes(fx.now, fx.now)
	return ds.addQueue(fx, o), mqi.MQRC_NONE
}

// dynamicObject returns the definition of a local queue with the model's attributes.
func dynamicObject(model *object.Object, name string) (*object.Object, error) {
	o := object.New(object.QLocal, name)
	for _, a := range object.Attrs(object.QModel) {
		if !a.Settable() || !o.Has(a.Keyword) {
			continue
		}
		key, values, _ := model.Field(a.Keyword)
		if err := o.SetFixed(key, values...); err != nil {
			return nil, fmt.Errorf("model queue %s: %w", model.Name, err)
		}
	}
	return o, nil
}
