package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"strconv"

	"github.com/anishathalye/porcupine"
)

// record is one line of a history. The header and the closing line of a recorded history have no type.
type record struct {
	Process int    `json:"process"`
	Type    string `json:"type"`
	F       string `json:"f"`
	Key     string `json:"key"`
	Value   value  `json:"value"`
}

// value is an argument or a result. Numbers are stored plus one, so that 0 stands for null.
type value struct {
	number int
	list   []int
	text   string
	isTrue bool
}

// UnmarshalJSON converts without reflection. The decoder has already validated the text.
func (v *value) UnmarshalJSON(text []byte) (err error) {
	switch text[0] {
	case 'n', 'f':
	case 't':
		v.isTrue = true
	case '"':
		v.text, err = strconv.Unquote(string(text))
	case '[':
		v.list, err = parseList(text[1 : len(text)-1])
	default:
		v.number, err = parseNumber(text)
	}
	return err
}

func parseNumber(text []byte) (int, error) {
	number, err := strconv.Atoi(string(text))
	return number + 1, err
}

func parseList(rest []byte) ([]int, error) {
	list := make([]int, 0, bytes.Count(rest, []byte(","))+1)
	for len(rest) > 0 {
		var item []byte
		item, rest, _ = bytes.Cut(rest, []byte(","))
		number, err := parseNumber(item)
		if err != nil {
			return nil, err
		}
		list = append(list, number)
	}
	return list, nil
}

// open is an operation that has been called and has not returned.
type open struct {
	input input
	call  int64
}

// loader pairs invocations with their completions.
type loader struct {
	object   object
	opens    map[int]open
	finished []porcupine.Operation
}

// load reads a history. The order of its lines is its time. Failed operations and reads without a response are omitted;
// a crashed operation returns at the end of time.
func load(path string, object object) ([]porcupine.Operation, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	l := &loader{object: object, opens: map[int]open{}}
	decoder := json.NewDecoder(bufio.NewReaderSize(file, 1<<20))
	var event record
	for at := int64(0); decoder.More(); at++ {
		event = record{}
		if err = decoder.Decode(&event); err == nil {
			err = l.take(&event, at)
		}
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, at+1, err)
		}
	}
	for _, operation := range l.opens {
		l.crash(operation)
	}
	return l.finished, nil
}

func (l *loader) take(event *record, at int64) error {
	if event.Type == "" {
		return nil
	}
	if event.Type == "invoke" {
		asked, err := inputOf(event)
		l.opens[event.Process] = open{asked, at}
		return err
	}
	operation, ok := l.opens[event.Process]
	if !ok {
		return fmt.Errorf("process %d completes what it did not call", event.Process)
	}
	delete(l.opens, event.Process)
	switch event.Type {
	case "ok":
		l.add(operation, l.object.answered(operation.input, event.Value), at)
	case "fail":
		// A compare-and-set that was refused says that the value was another one.
		if operation.input.f == cas && event.Value.text == "refused" {
			l.add(operation, output{ok: false}, at)
		}
	case "info":
		l.crash(operation)
	default:
		return fmt.Errorf("unknown type %q", event.Type)
	}
	return nil
}

func inputOf(event *record) (input, error) {
	f, ok := functions[event.F]
	if !ok {
		return input{}, fmt.Errorf("unknown function %q", event.F)
	}
	asked := input{f: f, key: event.Key, process: event.Process, value: event.Value.number, text: event.Value.text}
	if f == cas {
		if len(event.Value.list) != 2 {
			return input{}, fmt.Errorf("a cas needs two values")
		}
		asked.from, asked.value = event.Value.list[0], event.Value.list[1]
	}
	return asked, nil
}

func (l *loader) crash(operation open) {
	if operation.input.f != read {
		l.add(operation, output{unknown: true}, math.MaxInt64)
	}
}

func (l *loader) add(operation open, answer output, at int64) {
	l.finished = append(l.finished, porcupine.Operation{
		ClientId: operation.input.process,
		Input:    operation.input,
		Call:     operation.call,
		Output:   answer,
		Return:   at,
	})
}
