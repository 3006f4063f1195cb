openapi: 3.0.1
info: { title: Shop }
paths:
  /health:
    get:
      security: [{ signed: [] }]
      responses: { "200": { description: OK } }
      x-amazon-apigateway-integration:
        type: aws_proxy
        httpMethod: POST
        uri:
          Fn::Sub: arn:aws:apigateway:${AWS::Region}:lambda:path/2015-03-31/functions/${Worker.Arn}/invocations
components:
  securitySchemes:
    signed: { type: apiKey, x-amazon-apigateway-authtype: awsSigv4 }
