# One function behind each kind of API, where /admin/keys is protected, and behind a URL.
Transform: AWS::Serverless-2016-10-31
Globals:
  HttpApi:
    Auth: {EnableIamAuthorizer: true}
Resources:
  Rest: {Type: AWS::Serverless::Api, Properties: {StageName: prod}}
  Http: {Type: AWS::Serverless::HttpApi}
  Staged: {Type: AWS::Serverless::HttpApi, Properties: {StageName: prod}}
  Format1: {Type: AWS::Serverless::HttpApi, Properties: {StageName: prod}}
  Url:
    Type: AWS::Serverless::Function
    Properties:
      Runtime: nodejs20.x
      Handler: app.handler
      CodeUri: .
      MemorySize: 1024
      Timeout: 60
      FunctionUrlConfig: {AuthType: NONE}
      Events:
        RestRoot: {Type: Api, Properties: {RestApiId: !Ref Rest, Method: ANY, Path: /}}
        Rest: {Type: Api, Properties: {RestApiId: !Ref Rest, Method: ANY, Path: "/{proxy+}"}}
        Http: {Type: HttpApi, Properties: {ApiId: !Ref Http}}
        Staged: {Type: HttpApi, Properties: {ApiId: !Ref Staged, Method: ANY, Path: "/{proxy+}"}}
        Format1: {Type: HttpApi, Properties: {ApiId: !Ref Format1, Method: ANY, Path: "/{proxy+}", PayloadFormatVersion: "1.0"}}
        RestKeys: {Type: Api, Properties: {RestApiId: !Ref Rest, Method: GET, Path: /admin/keys, Auth: {Authorizer: AWS_IAM}}}
        HttpKeys: {Type: HttpApi, Properties: {ApiId: !Ref Http, Method: GET, Path: /admin/keys, Auth: {Authorizer: AWS_IAM}}}
        StagedKeys: {Type: HttpApi, Properties: {ApiId: !Ref Staged, Method: GET, Path: /admin/keys, Auth: {Authorizer: AWS_IAM}}}
        Format1Keys: {Type: HttpApi, Properties: {ApiId: !Ref Format1, Method: GET, Path: /admin/keys, Auth: {Authorizer: AWS_IAM}}}
