package main

import (
	"context"
	"encoding/json"
	"os"

	"github.com/cilium/cilium/operator/pkg/gateway-api/helpers"
	apiextensions "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
)

type object = map[string]any

// The stored version of each kind.
type schemas map[string]*apiextensions.JSONSchemaProps

var scheme = helpers.TestScheme(nil)

func readSchemas(files []string) schemas {
	result := schemas{}
	for _, file := range files {
		var definition apiextensions.CustomResourceDefinition
		check(yaml.Unmarshal(must(os.ReadFile(file)), &definition))
		for _, version := range definition.Spec.Versions {
			if version.Storage {
				result[definition.Spec.Names.Kind] = version.Schema.OpenAPIV3Schema
			}
		}
	}
	return result
}

// As the API server does.
func setDefaults(value any, schema *apiextensions.JSONSchemaProps) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			setDefaults(item, schema.Items.Schema)
		}
	case object:
		for key, property := range schema.Properties {
			if value[key] == nil && property.Default != nil {
				var preset any
				check(json.Unmarshal(property.Default.Raw, &preset))
				value[key] = preset
			}
			setDefaults(value[key], &property)
		}
	}
}

// The part of a manager that the reconciler uses, on objects in memory.
type cluster struct {
	ctrl.Manager
	client client.Client
}

func (c cluster) GetClient() client.Client             { return c.client }
func (c cluster) GetScheme() *runtime.Scheme           { return scheme }
func (c cluster) GetFieldIndexer() client.FieldIndexer { return c }
func (c cluster) IndexField(_ context.Context, kind client.Object, field string, extract client.IndexerFunc) error {
	return fake.AddIndex(c.client, kind, field, extract)
}

func newCluster(schemas schemas, objects []object) cluster {
	builder := fake.NewClientBuilder().WithScheme(scheme).
		// The default tracker manages fields, which is slow.
		WithObjectTracker(testing.NewObjectTracker(scheme, serializer.NewCodecFactory(scheme).UniversalDecoder())).
		WithStatusSubresource(&gatewayv1.Gateway{}, &gatewayv1.HTTPRoute{}, &gatewayv1.GRPCRoute{}, &gatewayv1.TLSRoute{}, &gatewayv1.BackendTLSPolicy{})
	for _, one := range objects {
		given := unstructured.Unstructured{Object: one}
		given.SetManagedFields(nil)
		kind := given.GroupVersionKind()
		if kind.Group == gatewayv1.GroupName {
			kind = helpers.GatewayV1GVK(kind.Kind)
			given.SetGroupVersionKind(kind)
		}
		if schema := schemas[kind.Kind]; schema != nil {
			setDefaults(one, schema)
		}
		if kind.Kind == "Namespace" {
			check(unstructured.SetNestedField(one, given.GetName(), "metadata", "labels", "kubernetes.io/metadata.name"))
		}
		typed := must(scheme.New(kind))
		check(json.Unmarshal(must(json.Marshal(one)), typed))
		builder.WithRuntimeObjects(typed)
	}
	return cluster{client: builder.Build()}
}
