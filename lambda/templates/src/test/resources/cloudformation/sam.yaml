AWSTemplateFormatVersion: 2010-09-09
Transform: AWS::Serverless-2016-10-31
Parameters:
  Stage: { Type: String, Default: v1 }
Conditions:
  IsFirst: !Equals [!Ref Stage, v1]
Globals:
  Function:
    Runtime: nodejs22.x
    Timeout: 10
    MemorySize: 512
    Layers: [!Ref Utils]
    Environment:
      Variables: { LEVEL: info, REGION: !Ref AWS::Region }
  Api:
    BinaryMediaTypes: [image~1png]
Resources:
  Web:
    Type: AWS::Serverless::Function
    Metadata: { BuildMethod: esbuild }
    Properties:
      CodeUri: web/
      Handler: web.handler
      MemorySize: !If [IsFirst, 256, 1024]
      EphemeralStorage: { Size: 1024 }
      ReservedConcurrentExecutions: 5
      LoggingConfig: { LogFormat: JSON }
      Tags: { team: a }
      Layers: ["arn:aws:lambda:us-east-1:123456789012:layer:Tools:7"]
      Policies: [AmazonSQSFullAccess]
      FileSystemConfigs: [{ LocalMountPath: /mnt/data }]
      Environment:
        Variables:
          LEVEL: debug
          SELF: !Sub https://${Rest}.execute-api.${AWS::Region}.amazonaws.com/${Stage}/items
      AutoPublishAlias: live
      ProvisionedConcurrencyConfig: { ProvisionedConcurrentExecutions: 2 }
      FunctionUrlConfig:
        AuthType: NONE
        InvokeMode: RESPONSE_STREAM
        Cors: { AllowOrigins: ["*"], MaxAge: 60 }
      DeadLetterQueue: { Type: SQS, TargetArn: !GetAtt Jobs.Arn }
      EventInvokeConfig:
        MaximumRetryAttempts: 1
        DestinationConfig:
          OnSuccess: { Type: Lambda, Destination: !GetAtt Worker.Arn }
          OnFailure: { Type: SQS, Destination: !GetAtt Jobs.Arn }
      Events:
        Item:
          Type: Api
          Properties: { RestApiId: !Ref Rest, Path: "/items/{id}", Method: get }
        Others: { Type: HttpApi }
  Worker:
    Type: AWS::Serverless::Function
    Properties:
      FunctionName: worker
      Runtime: python3.12
      Handler: index.handler
      InlineCode: |
        def handler(event, context):
            return event
      Events:
        Often:
          Type: Schedule
          Properties: { Schedule: rate(5 minutes), Input: '{"a": 1}', Enabled: false }
        Morning:
          Type: ScheduleV2
          Properties:
            Name: morning
            GroupName: g
            ScheduleExpression: cron(0 9 * * ? *)
            ScheduleExpressionTimezone: Europe/Paris
            StartDate: 1970-01-01 01:00:01+0100
        Job:
          Type: SQS
          Properties:
            Queue: !GetAtt Jobs.Arn
            BatchSize: 50
            MaximumBatchingWindowInSeconds: 2
            FunctionResponseTypes: [ReportBatchItemFailures]
            ScalingConfig: { MaximumConcurrency: 4 }
        Order:
          Type: SelfManagedKafka
          Properties:
            KafkaBootstrapServers: ["k1:9092", "k2:9092"]
            Topics: [orders]
            ConsumerGroupId: audit
            StartingPosition: TRIM_HORIZON
        Filtered:
          Type: SQS
          Properties:
            Queue: !ImportValue other-queue
            FilterCriteria: { Filters: [{ Pattern: "{}" }] }
        Upload:
          Type: S3
          Properties: { Bucket: !ImportValue bucket }
  Utils:
    Type: AWS::Serverless::LayerVersion
    Properties: { ContentUri: utils, CompatibleRuntimes: [nodejs22.x] }
  Rest:
    Type: AWS::Serverless::Api
    Properties:
      StageName: !Ref Stage
      Variables: { color: blue }
      Domain: { DomainName: shop.example.com }
      Cors:
        AllowOrigin: "'https://a.example'"
        AllowMethods: "'GET, PUT'"
        MaxAge: "'600'"
        AllowCredentials: true
      Auth:
        DefaultAuthorizer: Token
        Authorizers:
          Token:
            FunctionArn: !GetAtt Worker.Arn
            Identity: { Header: X-Token, ValidationExpression: ^t }
      DefinitionBody:
        Fn::Transform: { Name: AWS::Include, Parameters: { Location: openapi.yaml } }
  Jobs:
    Type: AWS::SQS::Queue
Outputs:
  Api:
    Value: !Sub https://${Rest}.execute-api.${AWS::Region}.${AWS::URLSuffix}/${Rest.Stage}/
  Url:
    Value: !GetAtt WebUrl.FunctionUrl
